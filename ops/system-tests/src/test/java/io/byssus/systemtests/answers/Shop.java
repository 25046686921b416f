package io.byssus.systemtests.answers;

import static io.byssus.systemtests.answers.Table.ACCOUNTS;
import static io.byssus.systemtests.answers.Table.BANS;
import static io.byssus.systemtests.answers.Table.KEY;
import static io.byssus.systemtests.answers.Table.ORDERS;
import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * An application with a schema of its own. It records every {@link Reader}'s query after each
 * commit.
 *
 * <p>The application also writes each change to an <i>intact</i> copy of the tables, which no
 * migration touches and capture does not read. The copy restores dropped tables and columns, and
 * answers a query while a table or a column of that query is missing.
 *
 * <p>Account 1 is busy: one transaction changes several of its rows. In each other account, at most
 * one row affects a result by changing, so results with {@code row} atomicity also equal SQL at a
 * commit. That row is order 21, order 31, account 4, ban 5, ban 6, and order 71 or 72.
 */
final class Shop implements AutoCloseable {
  /** Unknown tables, columns and schemas in PostgreSQL, and in MySQL or MariaDB. */
  private static final Set<String> MISSING = Set.of("42P01", "42703", "42S02", "42S22");

  final String schema;
  final String intact;
  final boolean postgres;

  /** The qualified name of each table that exists. */
  final Map<Table, String> names = new EnumMap<>(Table.class);

  /** The current name of each column that exists. */
  final Map<Table, Map<String, String>> columns = new EnumMap<>(Table.class);

  private final Connection session;
  private final Map<Reader, SqlHistory> histories = new EnumMap<>(Reader.class);
  private final Set<Reader> invalid = EnumSet.noneOf(Reader.class);
  private int commits;

  /** Statements that are committed together. */
  interface Transaction {
    void run() throws SQLException;
  }

  Shop(Connection session, String schema, boolean postgres) throws SQLException {
    this.session = session;
    this.schema = schema;
    this.intact = schema + "_intact";
    this.postgres = postgres;
    for (Reader reader : Reader.values()) {
      histories.put(reader, new SqlHistory(reader));
    }
    execute("CREATE SCHEMA " + schema);
    execute("CREATE SCHEMA " + intact);
    for (Table table : Table.values()) {
      names.put(table, schema + "." + table);
      columns.put(table, new HashMap<>());
      table.columns().forEach(column -> columns.get(table).put(column, column));
      execute(table.create(names.get(table), table + "_key", postgres));
      execute(table.create(intact + "." + table, table + "_intact_key", postgres));
    }
    commit(this::fill);
  }

  private void fill() throws SQLException {
    for (int id : Table.ACCOUNT_IDS) {
      put(ACCOUNTS, id, Map.of("name", "'name-" + id + "'", "tier", "1"));
    }
    for (int id : Table.ORDER_IDS) {
      putOrder(id, id * 10, id != 22 && id != 71);
    }
    putBan(6, 1, 0);
  }

  /** Changes every table in one transaction. The new rows depend only on the generator. */
  void write(RandomGenerator random) throws SQLException {
    commit(
        () -> {
          for (int id : List.of(11, 12, 13, 21, 31)) {
            if ((id == 13 || id == 31) && random.nextBoolean()) {
              delete(ORDERS, id);
            } else {
              putOrder(id, random.nextInt(1, 1_000_000), random.nextBoolean());
            }
          }
          for (int id : List.of(1, 4)) {
            put(ACCOUNTS, id, Map.of("name", "'name-" + random.nextInt(1_000_000) + "'"));
          }
          for (int id : List.of(1, 5)) {
            if (random.nextInt(3) == 0) {
              delete(BANS, id);
            } else {
              putBan(id, random.nextInt(2), random.nextInt(1_000_000));
            }
          }
        });
  }

  private void putOrder(int id, int amount, boolean open) throws SQLException {
    put(
        ORDERS,
        id,
        Map.of("amount", "" + amount, "state", open ? "'open'" : "'paid'"),
        Map.of(
            "account_id",
            "" + id / 10,
            "parts",
            "1",
            "discount",
            id % 2 == 0 ? "NULL" : "3",
            "note",
            "'short'"));
  }

  void putBan(int id, int severity, int reason) throws SQLException {
    put(BANS, id, Map.of("severity", "" + severity, "reason", "'reason-" + reason + "'"));
  }

  /** Updates or inserts a row. The values are SQL expressions. */
  void put(Table table, int id, Map<String, String> values) throws SQLException {
    put(table, id, values, Map.of());
  }

  private void put(Table table, int id, Map<String, String> values, Map<String, String> ifNew)
      throws SQLException {
    String copy = intact + "." + table;
    if (execute(update(copy, KEY, id, values)) > 0) {
      Map<String, String> current = withCurrentNames(table, values);
      if (names.containsKey(table) && !current.isEmpty()) {
        execute(update(names.get(table), key(table), id, current));
      }
      return;
    }
    Map<String, String> row = new TreeMap<>(values);
    row.putAll(ifNew);
    row.put(KEY, "" + id);
    if (table.columns().contains(Table.SECRET)) {
      row.put(Table.SECRET, "'" + Table.HIDDEN_VALUE + "'");
    }
    execute(insert(copy, row));
    if (names.containsKey(table)) {
      execute(insert(names.get(table), withCurrentNames(table, row)));
    }
  }

  private void delete(Table table, int id) throws SQLException {
    execute("DELETE FROM %s.%s WHERE id = %d".formatted(intact, table, id));
    if (names.containsKey(table)) {
      execute("DELETE FROM %s WHERE %s = %d".formatted(names.get(table), key(table), id));
    }
  }

  String key(Table table) {
    return columns.get(table).get(KEY);
  }

  private Map<String, String> withCurrentNames(Table table, Map<String, String> values) {
    Map<String, String> current = new TreeMap<>();
    columns
        .get(table)
        .forEach(
            (column, name) -> {
              if (values.containsKey(column)) {
                current.put(name, values.get(column));
              }
            });
    return current;
  }

  private static String update(String table, String key, int id, Map<String, String> values) {
    String assignments =
        values.entrySet().stream()
            .map(it -> it.getKey() + " = " + it.getValue())
            .collect(joining(", "));
    return "UPDATE %s SET %s WHERE %s = %d".formatted(table, assignments, key, id);
  }

  private static String insert(String table, Map<String, String> row) {
    return "INSERT INTO %s (%s) VALUES (%s)"
        .formatted(table, String.join(", ", row.keySet()), String.join(", ", row.values()));
  }

  /** Returns the number of rows that the statement has matched. */
  int execute(String sql) throws SQLException {
    try (Statement statement = session.createStatement()) {
      return statement.executeUpdate(sql);
    } catch (SQLException e) {
      throw new SQLException(sql + ": " + e.getMessage(), e);
    }
  }

  /** Commits statements, and records the queries. In MySQL, DDL must be the only change. */
  void commit(Transaction transaction) throws SQLException {
    session.setAutoCommit(false);
    transaction.run();
    session.commit();
    session.setAutoCommit(true);
    for (Reader reader : Reader.values()) {
      try {
        history(reader).add(query(reader, schema, key(ORDERS)));
        invalid.remove(reader);
      } catch (SQLException e) {
        if (!MISSING.contains(e.getSQLState())) {
          throw e;
        }
        history(reader).add(query(reader, intact, KEY));
        invalid.add(reader);
      }
    }
    commits++;
  }

  private Map<Integer, JsonNode> query(Reader reader, String from, String key) throws SQLException {
    Map<Integer, JsonNode> rows = new HashMap<>();
    String sql = reader.query.replace("{s}", from).replace("{key}", key);
    try (Statement statement = session.createStatement();
        ResultSet result = statement.executeQuery(sql)) {
      int keyColumn = result.getMetaData().getColumnLabel(1).endsWith(Table.SECRET) ? 2 : 1;
      while (result.next()) {
        rows.put(result.getInt(keyColumn), Values.of(result, sql.startsWith("SELECT *") ? 1 : 2));
      }
    }
    return rows;
  }

  SqlHistory history(Reader reader) {
    return histories.get(reader);
  }

  /** Whether the reader's query names a table or a column that does not exist now. */
  boolean isInvalid(Reader reader) {
    return invalid.contains(reader);
  }

  int lastCommit() {
    return commits - 1;
  }

  @Override
  public void close() throws SQLException {
    session.close();
  }
}
