/**
 * What capture and verification require of a database. Each kind of database implements {@link
 * io.byssus.changes.database.Database} in its own package.
 */
package io.byssus.changes.database;
