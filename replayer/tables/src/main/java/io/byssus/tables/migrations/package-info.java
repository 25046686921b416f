/** Reads what releases 2 to 5 stored for a generation. No other package has these forms. */
package io.byssus.tables.migrations;
