package io.byssus.views.run;

import io.byssus.definitions.yaml.Definitions;
import io.byssus.mariadb.DatabaseServer;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.mariadb.EmbeddedMySql;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.SourceDatabases;
import io.byssus.tables.mysql.DatabaseConnection.Engine;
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

/** A real database server with one root session, and the change source {@code db} for views. */
final class TestServer implements AutoCloseable {
  private final Engine engine;
  private final DatabaseServer server;
  private final Connection root;

  TestServer(Engine engine, Path directory) throws IOException, SQLException {
    this.engine = engine;
    Path data = directory.resolve("data");
    server =
        engine == Engine.MYSQL
            ? EmbeddedMySql.start(Program.MYSQL.require(), data, 0, List.of())
            : EmbeddedMariaDb.start(data);
    root = server.connect();
    execute(
        "SET GLOBAL innodb_flush_log_at_trx_commit = 0, sync_binlog = 0",
        "SET foreign_key_checks = 0");
  }

  /** Connects as the capture user, who has only the documented grants. */
  SourceDatabases databases() {
    ChangeSourceSpec spec =
        Definitions.readStored(
            """
            {apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: db}, spec: {
              %s: {address: "127.0.0.1:%d", user: %s, passwordFile: db}, tables: [shop.*]}}
            """
                .formatted(
                    engine.name().toLowerCase(Locale.ROOT),
                    server.port(),
                    DatabaseServer.CAPTURE_USER),
            ChangeSourceSpec.KIND);
    return new SourceDatabases(source -> spec, file -> DatabaseServer.CAPTURE_PASSWORD);
  }

  /** Replaces the database {@code shop} by an empty one. */
  void reset(String options) throws SQLException {
    execute("DROP DATABASE IF EXISTS shop", "CREATE DATABASE shop " + options, "USE shop");
  }

  void execute(String... statements) throws SQLException {
    try (Statement statement = root.createStatement()) {
      for (String sql : statements) {
        statement.execute(sql);
      }
    }
  }

  /** The server's text for each value of a query; null for NULL. */
  List<List<String>> query(String sql) throws SQLException {
    List<List<String>> rows = new ArrayList<>();
    try (Statement statement = root.createStatement();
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

  /** The full names of all collations of character sets for text. */
  List<String> collations() throws SQLException {
    return query(
            "SELECT %s FROM information_schema.collation_character_set_applicability"
                    .formatted(engine == Engine.MARIADB ? "full_collation_name" : "collation_name")
                + " WHERE character_set_name <> 'binary' ORDER BY 1")
        .stream()
        .map(row -> row.get(0))
        .toList();
  }

  @Override
  public void close() throws SQLException {
    try {
      root.close();
    } finally {
      server.kill();
    }
  }
}
