package io.byssus.tables.origin;

import io.byssus.tables.origin.Table.ForeignKey;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads table definitions through JDBC. Each database supplies its queries and column types. */
public abstract class SqlCatalog implements Catalog {
  private static final Logger log = LoggerFactory.getLogger(SqlCatalog.class);

  private final Connection connection;
  private final String columnQuery;
  private final String uniqueKeyQuery;
  private final String foreignKeyQuery;

  /** A request to a database. */
  public interface Request<T> {
    /** Executes the request. */
    T execute() throws SQLException;
  }

  /**
   * Creates a catalog. Each query takes the two parts of a table's name as parameters.
   *
   * @param columns selects the columns in their order, as {@link #column} reads them
   * @param uniqueKeys selects index name and column, in key order; the primary key is PRIMARY
   * @param foreignKeys selects constraint, referenced schema, referenced table, column and
   *     referenced column
   */
  protected SqlCatalog(
      Connection connection, String columns, String uniqueKeys, String foreignKeys) {
    this.connection = connection;
    columnQuery = columns;
    uniqueKeyQuery = uniqueKeys;
    foreignKeyQuery = foreignKeys;
  }

  /** Converts a result row of the query for columns. NULL is an empty text. */
  protected abstract Column column(List<String> row) throws SQLException;

  /** Queries {@link Table#rereads} for an existing table. */
  protected abstract List<Reread> rereads(String database, String table) throws SQLException;

  /** Executes a request, and reports its failure as {@link Catalog} specifies. */
  public static <T> T call(Request<T> request) throws IOException {
    try {
      return request.execute();
    } catch (SQLException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  @Override
  public Table table(String database, String name) throws IOException {
    return call(() -> read(database, name));
  }

  private Table read(String database, String table) throws SQLException {
    Map<String, List<String>> unique = new LinkedHashMap<>();
    for (List<String> row : select(uniqueKeyQuery, database, table)) {
      // An expression in a key has an empty name, so no join covers that key.
      unique.computeIfAbsent(row.get(0), name -> new ArrayList<>()).add(row.get(1));
    }
    Map<String, ForeignKey> foreign = new LinkedHashMap<>();
    for (List<String> row : select(foreignKeyQuery, database, table)) {
      foreign
          .computeIfAbsent(
              row.get(0), name -> new ForeignKey(row.get(1) + "." + row.get(2), new HashMap<>()))
          .columns()
          .put(row.get(3), row.get(4));
    }
    Map<String, Column> columns = new LinkedHashMap<>();
    for (List<String> row : select(columnQuery, database, table)) {
      Column column = column(row);
      columns.put(column.name(), column);
    }
    return new Table(
        columns,
        unique.getOrDefault("PRIMARY", List.of()),
        unique.values().stream().map(Set::copyOf).toList(),
        List.copyOf(foreign.values()),
        Optional.empty(),
        columns.isEmpty() ? List.of() : rereads(database, table));
  }

  /** Runs a query. NULL is an empty text. */
  protected final List<List<String>> select(String query, String... parameters)
      throws SQLException {
    List<List<String>> all = new ArrayList<>();
    try (PreparedStatement statement = connection.prepareStatement(query)) {
      for (int i = 0; i < parameters.length; i++) {
        statement.setString(i + 1, parameters[i]);
      }
      try (ResultSet rows = statement.executeQuery()) {
        while (rows.next()) {
          List<String> row = new ArrayList<>();
          for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
            row.add(Objects.requireNonNullElse(rows.getString(i), ""));
          }
          all.add(row);
        }
      }
    }
    return all;
  }

  @Override
  public void close() {
    try {
      connection.close();
    } catch (SQLException e) {
      log.debug("Failed to close a catalog's connection", e);
    }
  }
}
