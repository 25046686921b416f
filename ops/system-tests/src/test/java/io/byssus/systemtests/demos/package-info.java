/** Runs every demo through its command. Each has its own class, so that they run side by side. */
package io.byssus.systemtests.demos;
