package io.byssus.changes.postgres;

import io.byssus.changes.database.AddressCheck;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** The {@link AddressCheck} of a PostgreSQL server. */
final class ServerAddress {
  /**
   * Identifies a running server, in microseconds. A standby or a copy has the same system
   * identifier, and can have the same timeline.
   */
  private static final String STARTED = "SELECT pg_postmaster_start_time()::text";

  private ServerAddress() {}

  /** Starts to check that the address leads to the server of a session. */
  static AddressCheck watch(PostgresSettings settings, Session session) throws SQLException {
    String started = session.text(STARTED);
    var check =
        new AddressCheck(settings.origin().address().host(), () -> verify(settings, started));
    check.start();
    return check;
  }

  private static void verify(PostgresSettings settings, String started) throws SQLException {
    try (Connection connection = settings.connectBriefly();
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(STARTED)) {
      if (!row.next() || !row.getString(1).equals(started)) {
        throw new SQLException("the server at this address has changed; capture reconnects");
      }
    }
  }

  /**
   * Throws the failure of the latest check, unless the address is unreachable or the server has no
   * free connection. A new task could not connect then either.
   */
  static void require(AddressCheck check, PostgresSettings settings) throws SQLException {
    SQLException failure = check.failure().orElse(null);
    if (failure == null) {
      return;
    }
    String state = Session.state(failure);
    if (!state.startsWith("53") && !(state.startsWith("08") && settings.isUnreachable(failure))) {
      throw failure;
    }
  }
}
