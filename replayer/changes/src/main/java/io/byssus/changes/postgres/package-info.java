/**
 * Captures PostgreSQL through logical replication with {@code pgoutput}. Start reading at {@link
 * io.byssus.changes.postgres.PostgresStream}.
 *
 * <p>Snapshots and changes both carry the text of the server's output functions, so that values are
 * never converted through Java types. The write-ahead log (WAL) contains no DDL, so the catalog is
 * polled for it.
 */
package io.byssus.changes.postgres;
