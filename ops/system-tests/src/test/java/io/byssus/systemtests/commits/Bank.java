package io.byssus.systemtests.commits;

import io.byssus.databases.PostgresProcess;
import io.byssus.mariadb.DatabaseServer;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.mariadb.EmbeddedMySql;
import io.byssus.ports.FreePorts;
import io.byssus.testkit.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A database with a change source, mirrors and an indexed view, which all have its name. */
final class Bank implements AutoCloseable {
  static final int CUSTOMERS = 200;

  private static final String DEFINITIONS =
      """
      {apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: %1$s}, spec: {partitions: 2,
        tables: [bank.*], snapshotRowsPerSecond: 100, %1$s: {%2$s, passwordFile: %1$s}}}
      ---
      {apiVersion: byssus/v1, kind: Sink, metadata: {name: %1$s},
        spec: {from: %1$s, tables: [bank.accounts]}}
      ---
      {apiVersion: byssus/v1, kind: View, metadata: {name: %1$s}, spec: {partitions: 1,
        from: %1$s, table: bank.customers, joins: [{many: bank.accounts, by: customer}],
        document: {total: "sum(row.accounts.map(a, a.balance))"},
        indexes: [{name: totals, by: total}]}}
      """;

  final String name;
  private final Connection connection;
  private final Runnable stop;
  private final List<String> positionQueries;
  final String settings;

  private Bank(
      String name,
      Connection connection,
      Runnable stop,
      String settings,
      String... positionQueries) {
    this.name = name;
    this.connection = connection;
    this.stop = stop;
    this.settings = settings;
    this.positionQueries = List.of(positionQueries);
  }

  static Bank postgresql(Path cluster) throws Exception {
    var server =
        PostgresProcess.start(
            Program.POSTGRESQL.require(), cluster.resolve("postgresql"), FreePorts.nextUntilExit());
    Files.writeString(cluster.resolve("secrets/postgresql"), PostgresProcess.CAPTURE_PASSWORD);
    String settings =
        login(server.port(), PostgresProcess.CAPTURE_USER)
            + ", database: "
            + PostgresProcess.DATABASE;
    return new Bank(
        "postgresql",
        server.connect(),
        server::close,
        settings,
        "SELECT pg_current_wal_insert_lsn()");
  }

  static Bank mariadb(Path cluster) throws Exception {
    var server = EmbeddedMariaDb.start(cluster.resolve("mariadb"));
    return of("mariadb", server, cluster, "SELECT @@last_gtid", "SHOW MASTER STATUS");
  }

  static Bank mysql(Path cluster) throws Exception {
    List<String> gtids = List.of("--gtid-mode=ON", "--enforce-gtid-consistency=ON");
    var server = EmbeddedMySql.start(Program.MYSQL.require(), cluster.resolve("mysql"), 0, gtids);
    return of("mysql", server, cluster, "SELECT @@gtid_executed", "SHOW BINARY LOG STATUS");
  }

  private static Bank of(String name, DatabaseServer server, Path cluster, String... queries)
      throws Exception {
    Files.writeString(cluster.resolve("secrets").resolve(name), DatabaseServer.CAPTURE_PASSWORD);
    return new Bank(
        name,
        server.connect(),
        server::kill,
        login(server.port(), DatabaseServer.CAPTURE_USER),
        queries);
  }

  private static String login(int port, String user) {
    return "address: '127.0.0.1:%d', user: %s".formatted(port, user);
  }

  /** Creates the tables, with one empty account for each customer, and returns the definitions. */
  String create() throws SQLException {
    execute("CREATE SCHEMA bank");
    execute("CREATE TABLE bank.customers (id INT PRIMARY KEY)");
    execute(
        "CREATE TABLE bank.accounts (id INT PRIMARY KEY, customer INT, balance INT, FOREIGN KEY"
            + " (customer) REFERENCES bank.customers (id) ON DELETE CASCADE)");
    execute(
        "INSERT INTO bank.customers VALUES "
            + IntStream.range(0, CUSTOMERS)
                .mapToObj(id -> "(" + id + ")")
                .collect(Collectors.joining(",")));
    execute("INSERT INTO bank.accounts SELECT id, id, 0 FROM bank.customers");
    Transfers.createTables(this);
    return DEFINITIONS.formatted(name, settings);
  }

  /** The clause that changes a column's type. */
  String retype(String column, String type) {
    return (name.equals("postgresql") ? "ALTER %s TYPE %s" : "MODIFY %s %s")
        .formatted(column, type);
  }

  String mirror() {
    return name + "-accounts";
  }

  synchronized void execute(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  /** Runs statements in one transaction. */
  synchronized void commit(String... statements) throws SQLException {
    execute("BEGIN");
    for (String sql : statements) {
      execute(sql);
    }
    execute("COMMIT");
  }

  synchronized long number(String query) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(query)) {
      row.next();
      return row.getLong(1);
    }
  }

  /** The current position, in the notation that a number selects. */
  synchronized String position(int notation) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery(positionQueries.get(notation % positionQueries.size()))) {
      row.next();
      return row.getString(1)
          + (row.getMetaData().getColumnCount() > 1 ? ":" + row.getLong(2) : "");
    }
  }

  /** Stops the server; may be repeated. */
  void stop() throws SQLException {
    try {
      connection.close();
    } finally {
      stop.run();
    }
  }

  @Override
  public void close() throws SQLException {
    stop();
  }
}
