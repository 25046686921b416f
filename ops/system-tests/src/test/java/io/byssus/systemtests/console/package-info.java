/** Tests of the web console in headless Chromium. */
package io.byssus.systemtests.console;
