package io.byssus.simulation.types;

import io.byssus.databases.PostgresProcess;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.keys.TableName;
import io.byssus.mariadb.DatabaseServer;
import io.byssus.mariadb.EmbeddedMySql;
import io.byssus.ports.FreePorts;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.SourceDatabases;
import io.byssus.tables.origin.Table;
import io.byssus.testkit.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A real server with the table {@code t}, and the SQL in which the two servers differ. */
final class Database implements AutoCloseable {
  /** Separates the items of a list. No generated value contains it. */
  static final String SEPARATOR = "|";

  final Engine engine;
  private final Runnable stop;
  private final Connection connection;
  private final SourceDatabases databases;

  enum Engine {
    POSTGRESQL,
    MYSQL
  }

  Database(Engine engine, Path data) throws IOException, SQLException {
    this.engine = engine;
    if (isPostgres()) {
      var server =
          PostgresProcess.start(
              Program.POSTGRESQL.require(), data, FreePorts.nextUntilExit(), "jit=off");
      stop = server::close;
      connection = server.connect();
      databases = source(server.port(), "database: shop, ", PostgresProcess.CAPTURE_PASSWORD);
      execute("SET TIME ZONE 'UTC'; SET synchronous_commit = off");
      execute("CREATE SCHEMA shop; CREATE TYPE size AS ENUM ('small', 'large', '9', '10')");
      execute("GRANT USAGE ON SCHEMA shop TO " + PostgresProcess.CAPTURE_USER);
    } else {
      var server = EmbeddedMySql.start(Program.MYSQL.require(), data, 0, List.of());
      stop = server::kill;
      connection = server.connect();
      databases = source(server.port(), "", DatabaseServer.CAPTURE_PASSWORD);
      execute("SET GLOBAL innodb_flush_log_at_trx_commit = 0, innodb_file_per_table = 0");
      execute("SET sql_log_bin = 0, sql_mode = '', time_zone = '+00:00'");
      execute("SET group_concat_max_len = 100000; SET NAMES utf8mb4 COLLATE utf8mb4_0900_bin");
      execute("CREATE DATABASE shop COLLATE utf8mb4_0900_bin; USE shop");
    }
  }

  private SourceDatabases source(int port, String settings, String password) {
    ChangeSourceSpec spec =
        Definitions.readStored(
            """
            {apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: shop}, spec: {
              %s: {address: "127.0.0.1:%d", %suser: capture, passwordFile: db}, tables: [shop.*]}}
            """
                .formatted(engine.name().toLowerCase(Locale.ROOT), port, settings),
            ChangeSourceSpec.KIND);
    return new SourceDatabases(name -> spec, file -> password);
  }

  boolean isPostgres() {
    return engine == Engine.POSTGRESQL;
  }

  List<SqlType> types() {
    return isPostgres() ? SqlType.POSTGRESQL : SqlType.MYSQL;
  }

  /** The table's definition, as the product reads it from the catalog. */
  Table catalog() throws IOException {
    TableName name = TableName.parse(RandomTable.NAME);
    return databases.tables("shop", List.of(name)).get(name);
  }

  void execute(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  /** The server's text for each value; null for NULL. */
  List<List<String>> query(String sql) throws SQLException {
    List<List<String>> rows = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet result = statement.executeQuery(sql)) {
      while (result.next()) {
        List<String> row = new ArrayList<>();
        for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
          row.add(result.getString(i));
        }
        rows.add(row);
      }
    }
    return rows;
  }

  /** Inserts rows, except those whose keys exist. */
  String insert(String table, String rows) {
    return isPostgres()
        ? "INSERT INTO %s VALUES %s ON CONFLICT DO NOTHING".formatted(table, rows)
        : "INSERT IGNORE INTO %s VALUES %s".formatted(table, rows);
  }

  /** The text that the manual gives a value in a row. */
  String text(Field field) {
    String form =
        switch (field.family()) {
          case BINARY -> isPostgres() ? "encode($, 'base64')" : "TO_BASE64($)";
          case TIME -> time(field.type().declared());
          default -> isPostgres() ? "($)::text" : "CAST($ AS CHAR)";
        };
    return form.replace("$", field.sql());
  }

  private String time(String declared) {
    if (isPostgres()) {
      return declared.startsWith("timestamp")
          ? "replace(regexp_replace(($)::text, ' ', 'T'), '+00', 'Z')"
          : "($)::text";
    }
    String text = "REPLACE(CAST($ AS CHAR), ' ', 'T')";
    if (declared.endsWith("(6)")) {
      text = "TRIM(TRAILING '.' FROM TRIM(TRAILING '0' FROM " + text + "))";
    }
    return declared.startsWith("TIMESTAMP") ? "CONCAT(" + text + ", 'Z')" : text;
  }

  /** Aggregates the values that are not null into one text. */
  String list(Field item, String order) {
    return isPostgres()
        ? "string_agg(%s, '%s' ORDER BY %s)".formatted(text(item), SEPARATOR, order)
        : "GROUP_CONCAT(%s ORDER BY %s SEPARATOR '%s')".formatted(text(item), order, SEPARATOR);
  }

  /** PostgreSQL has no {@code min} and {@code max} for some types that it can order. */
  String extreme(String function, String value) {
    return isPostgres()
        ? "(array_agg(%s ORDER BY %s%s NULLS LAST))[1]"
            .formatted(value, value, function.equals("max") ? " DESC" : "")
        : function + "(" + value + ")";
  }

  /** An order in which null precedes all values. */
  String order(List<String> values, boolean descending) {
    // GROUP_CONCAT orders a null as a zero.
    return values.stream()
        .flatMap(value -> Stream.of(value + " IS NOT NULL", value))
        .map(value -> value + (descending ? " DESC" : ""))
        .collect(Collectors.joining(", "));
  }

  String concat(String a, String b) {
    return isPostgres()
        ? "(" + a + "::text || " + b + "::text) COLLATE \"C\""
        : "CONCAT(" + a + ", " + b + ")";
  }

  @Override
  public void close() throws SQLException {
    try {
      connection.close();
    } finally {
      stop.run();
    }
  }
}
