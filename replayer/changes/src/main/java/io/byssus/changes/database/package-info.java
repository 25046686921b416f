/**
 * What capture and verification require of a database. Each kind of database implements {@link
 * io.byssus.changes.database.Database} in its own package. Rows, keys and changes have Debezium's
 * structure.
 */
package io.byssus.changes.database;
