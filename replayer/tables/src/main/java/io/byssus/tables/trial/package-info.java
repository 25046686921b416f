/** Reads a few current rows of tables, for definitions that are tried before they are applied. */
package io.byssus.tables.trial;
