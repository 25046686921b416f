/** Upgrades of the data and the definitions that released commits have stored. */
package io.byssus.systemtests.compat;
