package io.byssus.changes.postgres;

import com.fasterxml.jackson.core.JsonGenerator;
import io.byssus.changes.database.ColumnNotice;
import io.byssus.changes.database.RowJson;
import io.byssus.changes.database.TableReader;
import io.byssus.changes.postgres.TableDefinition.Column;
import io.byssus.changes.postgres.TableDefinition.KeyColumn;
import io.byssus.keys.TableName;
import io.byssus.tables.flow.RowQuery;
import io.byssus.tables.origin.DatabaseException;
import io.byssus.tables.postgres.PostgresType;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Reads rows for verification. The server converts each value, instead of {@link PostgresType}. */
final class PostgresReader implements TableReader {
  private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");

  private final PostgresSettings settings;
  private final Catalog catalog;
  private Session session;
  private TableDefinition table;
  private TableQuery query;
  private List<Column> columns;
  private List<String> keyExpressions;
  private List<String> allExpressions;

  PostgresReader(PostgresSettings settings) {
    this.settings = settings;
    catalog = new Catalog(settings);
  }

  @Override
  public boolean open(TableName name) throws DatabaseException {
    try {
      if (session == null) {
        session = settings.connect();
      }
      table = catalog.table(session, name).filter(t -> t.obstacle() == null).orElse(null);
    } catch (SQLException e) {
      close();
      throw Session.failure(e);
    }
    if (table == null) {
      return false;
    }
    query = new TableQuery(table, catalog.selection());
    keyExpressions = new ArrayList<>();
    for (KeyColumn column : table.key()) {
      String value = TableQuery.column(column.name());
      boolean bytes = column.type() == PostgresType.BYTEA;
      keyExpressions.add(bytes ? "encode(" + value + ", 'hex')" : text(value, column.type()));
    }
    allExpressions = new ArrayList<>(keyExpressions);
    columns = new ArrayList<>();
    for (Column column : query.columns()) {
      String value = TableQuery.column(column.name());
      boolean masked = catalog.selection().masks(name, column.name());
      columns.add(masked ? new Column(column.name(), PostgresType.TEXT, false) : column);
      allExpressions.add(
          masked
              ? "CASE num_nulls(%s) WHEN 0 THEN '%s' END".formatted(value, RowJson.MASK)
              : text(value, column.type()));
    }
    return true;
  }

  private static String text(String value, PostgresType type) {
    return switch (type) {
      case BOOL -> "to_json(" + value + ")";
      case BYTEA -> "replace(encode(" + value + ", 'base64'), chr(10), '')";
      case TIMESTAMP, TIMESTAMPTZ -> "replace(to_json(" + value + ") #>> '{}', '+00:00', 'Z')";
      default -> value;
    };
  }

  @Override
  public List<String> keyNames() {
    return table.key().stream().map(key -> key.name()).toList();
  }

  @Override
  public Optional<ColumnNotice.Columns> declaredColumns() {
    return Optional.of(table.numbered());
  }

  private int keyColumns() {
    return table.key().size();
  }

  @Override
  public void after(List<String> last, int limit, BiConsumer<List<String>, byte[]> rows)
      throws DatabaseException {
    // As in a snapshot, each query reads one range of the key's index.
    int missing = limit;
    int length = last.size();
    do {
      String page = query.after(last.subList(0, length)) + query.keyOrder() + " LIMIT " + missing;
      missing -= read(allExpressions, () -> page, values -> rows.accept(key(values), json(values)));
      length--;
    } while (missing > 0 && length > 0);
  }

  @Override
  public void withKeys(Collection<List<String>> keys, BiConsumer<List<String>, byte[]> rows)
      throws DatabaseException {
    read(allExpressions, () -> hasKey(keys), values -> rows.accept(key(values), json(values)));
  }

  @Override
  public void keys(Collection<List<String>> keys, Consumer<List<String>> present)
      throws DatabaseException {
    read(keyExpressions, () -> hasKey(keys), values -> present.accept(key(values)));
  }

  @Override
  public boolean matching(RowQuery wanted, BiConsumer<List<String>, byte[]> rows)
      throws DatabaseException {
    Map<String, Column> visible = new HashMap<>();
    query.columns().stream()
        .filter(column -> !catalog.selection().masks(table.name(), column.name()))
        .forEach(column -> visible.put(column.name(), column));
    if (!visible.keySet().containsAll(wanted.columns())
        || !visible.keySet().containsAll(wanted.orderBy())) {
      return false;
    }
    var order = new StringJoiner(", ", " ORDER BY ", "").setEmptyValue("");
    String direction = wanted.descending() ? " DESC NULLS LAST" : " NULLS FIRST";
    wanted.orderBy().forEach(name -> order.add(TableQuery.column(name) + direction));
    List<Column> compared = wanted.columns().stream().map(visible::get).toList();
    read(
        allExpressions,
        () -> {
          session.execute("SET statement_timeout = '" + RowQuery.TIMEOUT_SECONDS + "s'");
          return query.hasValues(session, compared, wanted.values())
              + order
              + " LIMIT "
              + wanted.limit();
        },
        values -> rows.accept(key(values), json(values)));
    return true;
  }

  /** A mirror may have keys from before the key was redefined. */
  private String hasKey(Collection<List<String>> keys) throws SQLException {
    return query.hasKey(
        query.valid(session, keys.stream().filter(key -> key.size() == keyColumns()).toList()));
  }

  /** Returns the number of rows. */
  private int read(
      List<String> expressions, Session.Queries<String> condition, Consumer<String[]> rows)
      throws DatabaseException {
    boolean complete = false;
    try {
      RowCursor cursor =
          session.cursor(query.select(String.join(", ", expressions), condition.run()));
      int count = 0;
      for (String[] values = cursor.next(); values != null; values = cursor.next()) {
        rows.accept(values);
        count++;
      }
      complete = true;
      return count;
    } catch (SQLException e) {
      throw Session.failure(e);
    } finally {
      if (!complete) {
        close();
      }
    }
  }

  private List<String> key(String[] values) {
    return List.of(Arrays.copyOf(values, keyColumns()));
  }

  private byte[] json(String[] values) {
    return RowJson.object(
        json -> {
          for (int i = 0; i < columns.size(); i++) {
            write(json, columns.get(i), values[keyColumns() + i]);
          }
        });
  }

  private static void write(JsonGenerator json, Column column, String text) throws IOException {
    json.writeFieldName(column.name());
    if (text != null && column.type().isUnquoted() && !NOT_FINITE.contains(text)) {
      json.writeRawValue(text);
    } else {
      json.writeString(text);
    }
  }

  @Override
  public void close() {
    if (session != null) {
      session.close();
      session = null;
    }
  }
}
