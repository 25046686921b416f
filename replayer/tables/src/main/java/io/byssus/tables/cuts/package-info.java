/** How a definition reads its inputs up to one commit, and lets its own readers do the same. */
package io.byssus.tables.cuts;
