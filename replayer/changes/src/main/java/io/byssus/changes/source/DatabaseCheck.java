package io.byssus.changes.source;

import io.byssus.model.Limits;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.TableName;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * What a database is like before it is captured.
 *
 * @param tables the tables that are captured, by the names that Debezium gives them
 * @param leftOut tables that cannot be captured, and why
 * @param problems what keeps all of it from being captured; each names the next step
 * @param warnings what is allowed, and may surprise
 */
record DatabaseCheck(
    Map<String, TableName> tables,
    Map<TableName, String> leftOut,
    List<String> problems,
    List<String> warnings) {
  static final String NO_KEY = "it has no primary key and is left out; add one";

  private static final Pattern ACTING_KEY =
      Pattern.compile(
          "CONSTRAINT `(.*?)` FOREIGN KEY .*?[)] REFERENCES .*?[)]"
              + "(?: ON (?:DELETE|UPDATE) (?:NO ACTION|RESTRICT))?"
              + "((?: ON (?:DELETE|UPDATE) (?:CASCADE|SET NULL))+)");

  private static final int ACCESS_DENIED = 1045;

  /** No such database, or no such table in it. */
  private static final Set<Integer> NO_SUCH_TABLE = Set.of(1049, 1146);

  /** Connects to the database of a connector's configuration and looks at it. */
  static DatabaseCheck of(Map<String, String> config) {
    var check =
        new DatabaseCheck(
            new HashMap<>(), new LinkedHashMap<>(), new ArrayList<>(), new ArrayList<>());
    try (Connection connection = connect(config);
        Statement statement = connection.createStatement()) {
      check.binlog(statement);
      check.rights(statement, config.get("database.user"));
      check.keys(statement, patterns(config, "table.include.list"));
      check.columns(statement, config);
      check.foreignKeys(statement);
    } catch (SQLException e) {
      check.problems.add(unreachable(config, e));
    }
    return check;
  }

  /** Whether the user may not log in, as with a password that was changed. */
  static boolean isRefusal(SQLException e) {
    return e.getErrorCode() == ACCESS_DENIED;
  }

  /** Whether a connector's configuration names a table, whatever there is. */
  static boolean isWanted(Map<String, String> config, TableName table) {
    return matches(patterns(config, "table.include.list"), table.toString());
  }

  /** Whether a table is known here, captured or not. */
  boolean isKnown(String name) {
    return tables.containsKey(name)
        || leftOut.keySet().stream().anyMatch(table -> table.toString().equals(name));
  }

  /** Those of some tables that were dropped; not those that may not be read any more. */
  static List<TableName> dropped(Map<String, String> config, Collection<TableName> some) {
    List<TableName> dropped = new ArrayList<>();
    try (Connection connection = connect(config);
        Statement statement = connection.createStatement()) {
      for (TableName table : some) {
        try (ResultSet none =
            statement.executeQuery(
                "SELECT 1 FROM "
                    + quoted(table.database())
                    + "."
                    + quoted(table.table())
                    + " LIMIT 0")) {
          none.next();
        } catch (SQLException e) {
          if (NO_SUCH_TABLE.contains(e.getErrorCode())) {
            dropped.add(table);
          }
        }
      }
    } catch (SQLException e) {
      throw new ConnectException(unreachable(config, e), e);
    }
    return dropped;
  }

  /** The table that Debezium calls so, if it is captured. */
  Optional<TableName> captured(String name) {
    return Optional.ofNullable(tables.get(name));
  }

  private static String unreachable(Map<String, String> config, SQLException e) {
    String address = config.get("database.hostname") + ":" + config.get("database.port");
    return isRefusal(e)
        ? "the database at "
            + address
            + " refuses user '"
            + config.get("database.user")
            + "': the password in 'passwordFile' is wrong, or the user may not log in from here"
        : "the database at " + address + " does not answer as it should: " + e.getMessage();
  }

  private void binlog(Statement statement) throws SQLException {
    try (ResultSet row =
        statement.executeQuery(
            "SELECT @@log_bin, @@binlog_format, @@binlog_row_image, @@server_id")) {
      row.next();
      if (row.getInt(1) == 0) {
        problems.add("the database writes no binlog; start it with log_bin=binlog");
      }
      if (!row.getString(2).equals("ROW")) {
        problems.add("binlog_format is " + row.getString(2) + "; set it to ROW, for all sessions");
      }
      if (!row.getString(3).equals("FULL")) {
        problems.add("binlog_row_image is " + row.getString(3) + "; set it to FULL");
      }
      if (row.getLong(4) == 0) {
        problems.add("server_id is 0, so that nobody may follow the binlog; set another");
      }
    }
    // MySQL lacks the one, and has no replica without the other by default.
    if (isOn(statement, "SHOW GLOBAL VARIABLES LIKE 'log_bin_compress'")) {
      problems.add(
          "the binlog is compressed, which cannot be read; execute SET GLOBAL log_bin_compress ="
              + " OFF");
    }
    if (isOn(statement, "SHOW GLOBAL STATUS LIKE 'Slaves_running'")
        && !isOn(statement, "SHOW GLOBAL VARIABLES LIKE 'log_slave_updates'")) {
      problems.add(
          "the database is a replica whose binlog lacks what it replicates; start it with"
              + " log_slave_updates=ON, or capture its primary");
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
    if (!rights.contains("ALL PRIVILEGES")) {
      if (!rights.contains("REPLICATION SLAVE")) {
        missing.add("REPLICATION SLAVE");
      }
      if (!rights.contains("BINLOG MONITOR") && !rights.contains("REPLICATION CLIENT")) {
        missing.add("REPLICATION CLIENT");
      }
      if (!rights.contains("RELOAD") && !rights.contains("LOCK TABLES")) {
        missing.add("RELOAD");
      }
    }
    if (!missing.isEmpty()) {
      problems.add(
          "user '"
              + user
              + "' lacks rights; execute: GRANT "
              + String.join(", ", missing)
              + " ON *.* TO '"
              + user
              + "'");
    }
  }

  private void keys(Statement statement, List<Pattern> wanted) throws SQLException {
    // A unique key without NULLs is marked PRI in a table without a primary key, and serves as one.
    String query =
        "SELECT t.table_schema, t.table_name, c.column_name, c.character_octet_length,"
            + " c.data_type LIKE '%binary' FROM information_schema.tables t"
            + " LEFT JOIN information_schema.columns c ON c.table_schema = t.table_schema"
            + " AND c.table_name = t.table_name AND c.column_key = 'PRI'"
            + " WHERE t.table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') AND t.table_schema NOT IN"
            + " ('mysql', 'sys', 'information_schema', 'performance_schema')";
    Map<TableName, Long> bytes = new LinkedHashMap<>();
    try (ResultSet rows = statement.executeQuery(query)) {
      while (rows.next()) {
        var table = new TableName(rows.getString(1), rows.getString(2));
        if (!matches(wanted, table.toString())) {
          continue;
        }
        String column = rows.getString(3);
        if (column == null) {
          leftOut.put(table, NO_KEY);
        } else {
          // Binary columns are written as hex digits.
          bytes.merge(table, rows.getLong(4) * (rows.getBoolean(5) ? 2 : 1), Long::sum);
          if (column.equals(ControlRecords.FIELD)) {
            leftOut.put(
                table, "a primary key may not have a column '" + column + "'; it is left out");
          }
        }
      }
    }
    bytes.forEach(
        (table, size) -> {
          if (size > Limits.MAX_KEY_BYTES) {
            leftOut.put(
                table,
                "its primary key may have "
                    + size
                    + " bytes, and the store takes "
                    + Limits.MAX_KEY_BYTES
                    + "; it is left out");
          } else if (!leftOut.containsKey(table)) {
            tables.put(table.toString(), table);
          }
        });
    if (tables.isEmpty() && leftOut.isEmpty()) {
      problems.add(
          "no table that the user may read matches 'tables'; check the names, or GRANT SELECT");
    }
  }

  private void columns(Statement statement, Map<String, String> config) throws SQLException {
    List<Pattern> excluded = patterns(config, "column.exclude.list");
    List<Pattern> masked = patterns(config, ChangeSourceConfig.MASKED);
    if (excluded.isEmpty() && masked.isEmpty()) {
      return;
    }
    try (ResultSet rows =
        statement.executeQuery(
            "SELECT table_schema, table_name, column_name, column_key = 'PRI',"
                + " character_set_name IS NOT NULL AND data_type NOT IN ('enum', 'set')"
                + " FROM information_schema.columns")) {
      while (rows.next()) {
        var table = new TableName(rows.getString(1), rows.getString(2));
        String column = table + "." + rows.getString(3);
        boolean hidden = matches(masked, column);
        if (!tables.containsKey(table.toString()) || !(hidden || matches(excluded, column))) {
          continue;
        }
        if (rows.getBoolean(4)) {
          problems.add(
              column + " is part of the primary key, and can be neither left out nor masked");
        } else if (hidden && !rows.getBoolean(5)) {
          problems.add(column + " is no text and cannot be masked; leave it out");
        }
      }
    }
  }

  private void foreignKeys(Statement statement) throws SQLException {
    for (TableName table : new TreeMap<>(tables).values()) {
      List<String> keys = new ArrayList<>();
      // The schema's own list of foreign keys is empty for a user who may only read.
      try (ResultSet row =
          statement.executeQuery(
              "SHOW CREATE TABLE " + quoted(table.database()) + "." + quoted(table.table()))) {
        row.next();
        Matcher key = ACTING_KEY.matcher(row.getString(2));
        while (key.find()) {
          keys.add(key.group(1) + key.group(2));
        }
      }
      if (!keys.isEmpty()) {
        warnings.add(
            "rows of "
                + table
                + " that the database itself changes by a foreign key are missing in its binlog: "
                + String.join(", ", keys));
      }
    }
  }

  private static String quoted(String name) {
    return "`" + name.replace("`", "``") + "`";
  }

  private static boolean matches(List<Pattern> patterns, String name) {
    return patterns.stream().anyMatch(p -> p.matcher(name).matches());
  }

  private static List<Pattern> patterns(Map<String, String> config, String key) {
    String list = config.getOrDefault(key, "");
    return list.isEmpty()
        ? List.of()
        : Pattern.compile(",")
            .splitAsStream(list)
            .map(p -> Pattern.compile(p, Pattern.CASE_INSENSITIVE))
            .toList();
  }

  private static Connection connect(Map<String, String> config) throws SQLException {
    var login = new Properties();
    login.put("user", config.get("database.user"));
    login.put("password", config.get("database.password"));
    login.put("connectTimeout", "10000");
    login.put("socketTimeout", "60000");
    return DriverManager.getConnection(
        "jdbc:mariadb://"
            + config.get("database.hostname")
            + ":"
            + config.get("database.port")
            + "/",
        login);
  }
}
