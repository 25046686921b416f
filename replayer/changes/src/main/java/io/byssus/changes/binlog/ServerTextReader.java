package io.byssus.changes.binlog;

import com.google.common.collect.Iterables;
import io.byssus.changes.columns.Connector;
import io.byssus.changes.columns.Options;
import io.byssus.changes.database.ColumnNotice;
import io.byssus.changes.database.RowJson;
import io.byssus.changes.database.TableReader;
import io.byssus.keys.TableName;
import io.byssus.tables.flow.RowQuery;
import io.byssus.tables.origin.DatabaseException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads rows as {@link ServerTextColumn}s, with plain JDBC. Not thread-safe. */
final class ServerTextReader implements TableReader {
  /** Rows may be large. */
  private static final int FETCHED_ROWS = 16;

  /**
   * The server compares each row that it reads with every key of the statement, so the cost of a
   * statement grows with the square of their number.
   */
  private static final int KEYS_PER_STATEMENT = 100;

  /** No such database, or no such table. */
  private static final Set<Integer> NOT_FOUND = Set.of(1049, 1146);

  private static final int PING_TIMEOUT_SECONDS = 10;

  private final Connector connector;
  private final Predicate<String> excluded;
  private final Predicate<String> masked;
  private final List<ServerTextColumn> key = new ArrayList<>();
  private final List<KeyCondition.Part> keyParts = new ArrayList<>();
  private final List<ServerTextColumn> columns = new ArrayList<>();
  private final Map<String, KeyCondition.Part> visible = new HashMap<>();
  private final List<String> declared = new ArrayList<>();
  private Connection connection;
  private boolean mysql;
  private String table;

  /** Zero for no limit. */
  private int timeoutSeconds;

  /** The predicates test {@code DATABASE.TABLE.COLUMN}. */
  ServerTextReader(Connector connector, Predicate<String> excluded, Predicate<String> masked) {
    this.connector = connector;
    this.excluded = excluded;
    this.masked = masked;
  }

  @Override
  public void setTimeout(int seconds) {
    timeoutSeconds = seconds;
  }

  @Override
  public boolean open(TableName name) throws DatabaseException {
    table = Catalog.quoted(name.database()) + "." + Catalog.quoted(name.table());
    key.clear();
    keyParts.clear();
    columns.clear();
    visible.clear();
    declared.clear();
    try (Statement statement = connection().createStatement()) {
      // In a table without a primary key, PRI marks the unique key that the server uses instead.
      Map<String, ServerTextColumn> primary = new HashMap<>();
      try (ResultSet rows = statement.executeQuery("SHOW COLUMNS FROM " + table)) {
        while (rows.next()) {
          String field = rows.getString("Field");
          String type = rows.getString("Type");
          declared.add(field);
          if (rows.getString("Key").equals("PRI")) {
            primary.put(field, new ServerTextColumn(field, type, false));
          }
          if (!excluded.test(name + "." + field)) {
            columns.add(new ServerTextColumn(field, type, masked.test(name + "." + field)));
          }
          if (!excluded.or(masked).test(name + "." + field)) {
            visible.put(field, new KeyCondition.Part(field, type, Options.labels(type), false));
          }
        }
      }
      // That key is listed first.
      try (ResultSet rows = statement.executeQuery("SHOW INDEX FROM " + table)) {
        while (rows.next()) {
          ServerTextColumn column = primary.remove(rows.getString("Column_name"));
          if (column != null) {
            key.add(column);
            keyParts.add(
                new KeyCondition.Part(
                    column.name(),
                    column.declared(),
                    Options.labels(column.declared()),
                    "D".equals(rows.getString("Collation"))));
          }
        }
      }
      // A table with a hidden key is not captured, and a report would list the hidden values.
      return !key.isEmpty()
          && key.stream().map(c -> name + "." + c.name()).noneMatch(excluded.or(masked));
    } catch (SQLException e) {
      if (NOT_FOUND.contains(e.getErrorCode())) {
        return false;
      }
      throw BinlogDatabase.failure(e);
    }
  }

  private Connection connection() throws SQLException {
    // The server ends the session while a verification waits for a sink.
    if (connection == null || !connection.isValid(PING_TIMEOUT_SECONDS)) {
      close();
      connection = connector.connect();
      mysql = new ServerState(connection).isMySql();
      try (Statement statement = connection.createStatement()) {
        statement.execute("SET time_zone = '+00:00', sql_mode = 'ALLOW_INVALID_DATES'");
        statement.execute(ServerConnections.READ_COMMITTED);
      }
    }
    return connection;
  }

  @Override
  public List<String> keyNames() {
    return key.stream().map(ServerTextColumn::name).toList();
  }

  @Override
  public Optional<ColumnNotice.Columns> declaredColumns() {
    return Optional.of(new ColumnNotice.Columns("", List.copyOf(declared)));
  }

  @Override
  public void after(List<String> last, int limit, BiConsumer<List<String>, byte[]> rows)
      throws DatabaseException {
    read(KeyCondition.after(keyParts, last, limit), columns, rows);
  }

  @Override
  public void withKeys(Collection<List<String>> keys, BiConsumer<List<String>, byte[]> rows)
      throws DatabaseException {
    lookUp(keys, columns, rows);
  }

  @Override
  public void keys(Collection<List<String>> keys, Consumer<List<String>> present)
      throws DatabaseException {
    lookUp(keys, List.of(), (found, row) -> present.accept(found));
  }

  @Override
  public boolean matching(RowQuery query, BiConsumer<List<String>, byte[]> rows)
      throws DatabaseException {
    if (!visible.keySet().containsAll(query.columns())
        || !visible.keySet().containsAll(query.orderBy())) {
      return false;
    }
    KeyCondition selected =
        KeyCondition.of(
            query.columns().stream().map(visible::get).toList(),
            query.values(),
            query.collations());
    var order = new StringJoiner(", ", " ORDER BY ", "").setEmptyValue("");
    query
        .orderBy()
        .forEach(name -> order.add(Catalog.quoted(name) + (query.descending() ? " DESC" : "")));
    read(
        new KeyCondition(selected.sql() + order + " LIMIT " + query.limit(), selected.arguments()),
        columns,
        rows);
    return true;
  }

  private void lookUp(
      Collection<List<String>> keys,
      List<ServerTextColumn> fields,
      BiConsumer<List<String>, byte[]> rows)
      throws DatabaseException {
    for (List<List<String>> some : Iterables.partition(keys, KEYS_PER_STATEMENT)) {
      read(KeyCondition.of(keyParts, some), fields, rows);
    }
  }

  private void read(
      KeyCondition condition, List<ServerTextColumn> fields, BiConsumer<List<String>, byte[]> rows)
      throws DatabaseException {
    String select =
        Stream.concat(key.stream(), fields.stream())
            .map(column -> column.expression(mysql))
            .collect(Collectors.joining(", ", "SELECT ", " FROM " + table + condition.sql()));
    try (PreparedStatement statement = connection().prepareStatement(select)) {
      statement.setFetchSize(FETCHED_ROWS);
      statement.setQueryTimeout(timeoutSeconds);
      condition.bind(statement);
      try (ResultSet found = statement.executeQuery()) {
        while (found.next()) {
          List<String> texts = new ArrayList<>();
          for (ServerTextColumn column : key) {
            texts.add(column.keyText(column.read(found, texts.size() + 1)));
          }
          rows.accept(texts, json(found, fields));
        }
      }
    } catch (SQLException e) {
      throw BinlogDatabase.failure(e);
    }
  }

  private byte[] json(ResultSet row, List<ServerTextColumn> fields) throws SQLException {
    List<byte[]> values = new ArrayList<>();
    for (ServerTextColumn field : fields) {
      values.add(field.read(row, key.size() + values.size() + 1));
    }
    return RowJson.object(
        json -> {
          for (int i = 0; i < fields.size(); i++) {
            fields.get(i).write(values.get(i), json);
          }
        });
  }

  @Override
  public void close() {
    try {
      if (connection != null) {
        connection.close();
      }
    } catch (SQLException e) {
      throw new IllegalStateException("cannot close the connection to the database", e);
    }
  }
}
