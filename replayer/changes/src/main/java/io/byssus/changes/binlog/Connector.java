package io.byssus.changes.binlog;

import java.sql.Connection;
import java.sql.SQLException;

/** Opens JDBC connections to a change source's server. */
interface Connector {
  Connection connect() throws SQLException;
}
