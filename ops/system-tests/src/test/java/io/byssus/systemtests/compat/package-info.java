/** Compatibility with released commits: their public API, and the data that they stored. */
package io.byssus.systemtests.compat;
