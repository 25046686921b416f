package io.byssus.changes.binlog;

import io.byssus.changes.database.DatabaseCheck;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Checks the server's settings and the user's privileges. */
final class ServerCheck {
  private final List<String> problems;

  private ServerCheck(DatabaseCheck result) {
    problems = result.problems();
  }

  /** Adds the findings to {@code result}. */
  static void run(Statement statement, String user, DatabaseCheck result) throws SQLException {
    var check = new ServerCheck(result);
    check.binlog(statement);
    check.rights(statement, user);
  }

  private void binlog(Statement statement) throws SQLException {
    try (ResultSet row =
        statement.executeQuery(
            "SELECT @@log_bin, @@binlog_format, @@binlog_row_image, @@server_id")) {
      row.next();
      if (row.getInt(1) == 0) {
        problems.add("the database's binlog is disabled; start it with log_bin=binlog");
      }
      if (!row.getString(2).equals("ROW")) {
        problems.add("binlog_format is " + row.getString(2) + "; set it to ROW, for all sessions");
      }
      if (!row.getString(3).equals("FULL")) {
        problems.add("binlog_row_image is " + row.getString(3) + "; set it to FULL");
      }
      if (row.getLong(4) == 0) {
        problems.add("server_id is 0, so no client may read the binlog; set it to 1 or more");
      }
    }
    if (!isOn(statement, "SHOW GLOBAL VARIABLES LIKE 'log_slave_updates'")
        && isReplica(statement)) {
      problems.add(
          "the database is a replica that does not write replicated changes to its"
              + " binlog; start it with log_slave_updates=ON, or capture its primary");
    }
  }

  private static boolean isReplica(Statement statement) throws SQLException {
    if (!new ServerState(statement.getConnection()).isMySql()) {
      return isOn(statement, "SHOW GLOBAL STATUS LIKE 'Slaves_running'");
    }
    try (ResultSet channels = statement.executeQuery("SHOW REPLICA STATUS")) {
      while (channels.next()) {
        if (channels.getString("Replica_SQL_Running").equals("Yes")) {
          return true;
        }
      }
      return false;
    }
  }

  private static boolean isOn(Statement statement, String query) throws SQLException {
    try (ResultSet row = statement.executeQuery(query)) {
      return row.next() && !Set.of("0", "OFF").contains(row.getString(2));
    }
  }

  private void rights(Statement statement, String user) throws SQLException {
    var granted = new StringBuilder();
    try (ResultSet rows = statement.executeQuery("SHOW GRANTS")) {
      while (rows.next()) {
        if (rows.getString(1).contains(" ON *.* ")) {
          granted.append(rows.getString(1)).append(',');
        }
      }
    }
    String rights = granted.toString();
    List<String> missing = new ArrayList<>();
    boolean lacksReload = false;
    if (!rights.contains("ALL PRIVILEGES")) {
      if (!rights.contains("REPLICATION SLAVE")) {
        missing.add("REPLICATION SLAVE");
      }
      if (!rights.contains("BINLOG MONITOR") && !rights.contains("REPLICATION CLIENT")) {
        missing.add("REPLICATION CLIENT");
      }
      lacksReload =
          !rights.contains("RELOAD")
              && new ServerState(statement.getConnection()).isMySql()
              && !VisibleCommits.canSeeCommits(statement);
    }
    if (!missing.isEmpty()) {
      problems.add(
          "user '"
              + user
              + "' lacks privileges; execute: GRANT "
              + String.join(", ", missing)
              + " ON *.* TO "
              + account(statement));
    }
    if (lacksReload) {
      problems.add(
          DatabaseCheck.NO_SNAPSHOTS
              + "user '%s' can neither see commits in performance_schema nor flush the binlog; execute: GRANT RELOAD ON *.* TO %s"
                  .formatted(user, account(statement)));
    }
  }

  /** The session's account as GRANT needs it: without its host, the name means another account. */
  private static String account(Statement statement) throws SQLException {
    try (ResultSet row = statement.executeQuery("SELECT CURRENT_USER()")) {
      row.next();
      String account = row.getString(1).replace("'", "''");
      int at = account.lastIndexOf('@');
      String name = "'" + account.substring(0, at) + "'";
      return account.endsWith("@%") ? name : name + "@'" + account.substring(at + 1) + "'";
    }
  }
}
