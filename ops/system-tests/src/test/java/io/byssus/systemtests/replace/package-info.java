/** Bulk replaces under read load, with killed loaders and killed nodes. */
package io.byssus.systemtests.replace;
