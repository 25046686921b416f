/** The names of tables, and the keys of their rows. */
package io.byssus.keys;
