/** The types of tables and results, and how their values are ordered and normalised. */
package io.byssus.tables.types;
