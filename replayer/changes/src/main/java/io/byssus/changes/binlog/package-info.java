/**
 * Debezium's MariaDB connector, put together so that every column type arrives exactly, the same
 * way by a snapshot as by the binlog. As Debezium builds it, a snapshot shifts times by the time
 * zone of this process and rounds FLOAT, the binlog gives other UUIDs than those stored, zero dates
 * become NULL, and a table with an INET6 column ends the capture of all others.
 */
package io.byssus.changes.binlog;
