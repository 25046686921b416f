package io.byssus.systemtests.hosts;

import io.byssus.databases.PostgresProcess;
import io.byssus.databases.RedisProcess;
import io.byssus.mariadb.DatabaseServer;
import io.byssus.mariadb.EmbeddedMySql;
import io.byssus.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.RedisClient;

/**
 * PostgreSQL, MySQL and Redis on the host of this JVM. This JVM connects through loopback, which no
 * fault affects.
 */
final class Databases implements AutoCloseable {
  static final int POSTGRES_PORT = 5432;
  static final int MYSQL_PORT = 3306;
  static final int CUSTOMERS = 50;

  private static final String ADDRESS = Network.address(Network.CLIENT_HOST);
  private static final int REDIS_TIMEOUT_MILLIS = 60_000;
  private static final String TABLES =
      """
      CREATE TABLE orders (id INT PRIMARY KEY, customer INT, v TEXT);
      CREATE TABLE customers (id INT PRIMARY KEY, v TEXT);
      INSERT INTO customers VALUES %s;
      INSERT INTO orders VALUES (0, 0, 'new')\
      """
          .formatted(
              IntStream.range(0, CUSTOMERS)
                  .mapToObj(id -> "(" + id + ", 'new')")
                  .collect(Collectors.joining(", ")));

  private final PostgresProcess postgresServer;
  private final EmbeddedMySql mysqlServer;
  private final RedisProcess redisServer;
  private final Connection postgres;
  private final Connection mysql;
  private final RedisClient redis;

  /** Starts the servers, creates the tables, and writes the capture users' password files. */
  Databases(ClusterFiles files) throws IOException, SQLException {
    postgresServer = startPostgres(files.directory().resolve("postgres"));
    mysqlServer = startMySql(files.directory().resolve("mysql"));
    redisServer =
        RedisProcess.start(
            Program.REDIS.require(),
            port -> List.of("--bind", "127.0.0.1", ADDRESS, "--protected-mode", "no"));
    Files.writeString(files.secrets().resolve("pg"), PostgresProcess.CAPTURE_PASSWORD);
    Files.writeString(files.secrets().resolve("my"), DatabaseServer.CAPTURE_PASSWORD);
    postgres = postgresServer.connect();
    mysql = mysqlServer.connect();
    redis =
        RedisClient.builder()
            .hostAndPort("127.0.0.1", redisServer.port())
            .clientConfig(
                DefaultJedisClientConfig.builder().timeoutMillis(REDIS_TIMEOUT_MILLIS).build())
            .build();
    execute(postgres, TABLES);
    execute(mysql, "CREATE DATABASE shop; USE shop; " + TABLES);
  }

  private static PostgresProcess startPostgres(Path data) throws IOException, SQLException {
    PostgresProcess server =
        PostgresProcess.start(
            Program.POSTGRESQL.require(),
            data,
            POSTGRES_PORT,
            "listen_addresses=127.0.0.1," + ADDRESS);
    Files.writeString(
        data.resolve("pg_hba.conf"),
        "host all all " + Network.address(0) + "/24 scram-sha-256\n",
        StandardOpenOption.APPEND);
    server.administer("SELECT pg_reload_conf()");
    return server;
  }

  private static EmbeddedMySql startMySql(Path data) throws IOException {
    // Without name resolution, root@localhost does not match a TCP connection.
    Path init =
        Files.writeString(
            data.resolveSibling("mysql-init.sql"),
            """
            CREATE USER root@'127.0.0.1';
            GRANT ALL ON *.* TO root@'127.0.0.1' WITH GRANT OPTION;
            """);
    return EmbeddedMySql.start(
        Program.MYSQL.require(),
        data,
        MYSQL_PORT,
        List.of(
            "--bind-address=127.0.0.1," + ADDRESS, "--skip-name-resolve", "--init-file=" + init));
  }

  Connection postgres() {
    return postgres;
  }

  Connection mysql() {
    return mysql;
  }

  RedisClient redis() {
    return redis;
  }

  int redisPort() {
    return redisServer.port();
  }

  /** Returns the host that most recently began to capture PostgreSQL, or throws if none does. */
  int captureHost() throws SQLException {
    try (Connection connection = postgresServer.connectAsSuperuser()) {
      String address =
          query(
                  connection,
                  "SELECT 'newest', host(client_addr) FROM pg_stat_replication"
                      + " ORDER BY backend_start DESC LIMIT 1")
              .get("newest");
      if (address == null) {
        throw new IllegalStateException("PostgreSQL has no replication connection");
      }
      return Integer.parseInt(address.substring(Network.SUBNET.length()));
    }
  }

  static synchronized void execute(Connection database, String sql) throws SQLException {
    try (Statement statement = database.createStatement()) {
      statement.execute(sql);
    }
  }

  /** Returns the second column of a query's rows by the first. */
  static Map<String, String> query(Connection database, String sql) throws SQLException {
    Map<String, String> values = new HashMap<>();
    try (Statement statement = database.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      while (rows.next()) {
        values.put(rows.getString(1), rows.getString(2));
      }
    }
    return values;
  }

  @Override
  public void close() {
    redis.close();
    redisServer.close();
    mysqlServer.kill();
    postgresServer.close();
  }
}
