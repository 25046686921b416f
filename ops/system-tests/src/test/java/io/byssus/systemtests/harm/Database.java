package io.byssus.systemtests.harm;

import io.byssus.databases.PostgresProcess;
import io.byssus.mariadb.DatabaseServer;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.mariadb.EmbeddedMySql;
import io.byssus.ports.FreePorts;
import io.byssus.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Set;

/** A database server whose application keeps its tables in the schema {@code shop}. */
sealed interface Database extends AutoCloseable {
  /** The key of the server in a change source, and the name of its password file. */
  String name();

  /** The connection and the tables of a change source, as entries of a YAML flow mapping. */
  String source();

  /** Opens a session of the application, with a lock timeout of 2 seconds. */
  Connection connect() throws SQLException;

  /** Opens a session that can see the locks of all users. */
  Connection connectAsAdministrator() throws SQLException;

  /** Replaces the application's schemas by empty ones. */
  void reset() throws SQLException;

  /** A table expression whose column {@code n} counts from 1 to {@code last}. */
  String series(int last);

  /** A query for the ids of the sessions that wait for a lock of the capture user. */
  String blockedByCapture();

  /** Whether a statement failed because of a concurrent session, so that it can be retried. */
  boolean isConflict(SQLException e);

  @Override
  void close();

  /** Executes statements in order. */
  static void execute(Connection session, String... statements) throws SQLException {
    try (Statement statement = session.createStatement()) {
      for (String sql : statements) {
        statement.execute(sql);
      }
    }
  }

  /** Starts MariaDB, and writes the password of its capture user to {@code secrets}. */
  static Database mariaDb(Path data, Path secrets) throws IOException {
    Files.writeString(secrets.resolve("mariadb"), DatabaseServer.CAPTURE_PASSWORD);
    List<String> options =
        List.of(
            "--performance-schema=ON",
            "--performance-schema-instrument=wait/lock/metadata/sql/mdl=ON");
    return new Binlog("mariadb", EmbeddedMariaDb.start(data, 0, options));
  }

  /** Starts MySQL, and writes the password of its capture user to {@code secrets}. */
  static Database mySql(Path data, Path secrets) throws IOException {
    Files.writeString(secrets.resolve("mysql"), DatabaseServer.CAPTURE_PASSWORD);
    return new Binlog(
        "mysql", EmbeddedMySql.start(Program.MYSQL.require(), data, 0, List.of("--sync-binlog=0")));
  }

  /** Starts PostgreSQL, and writes the password of its capture user to {@code secrets}. */
  static Database postgres(Path data, Path secrets) throws IOException {
    Files.writeString(secrets.resolve("postgresql"), PostgresProcess.CAPTURE_PASSWORD);
    return new Postgres(
        PostgresProcess.start(Program.POSTGRESQL.require(), data, FreePorts.nextUntilExit()));
  }

  /** MariaDB or MySQL. */
  record Binlog(String name, DatabaseServer server) implements Database {
    /** A lock timeout, a deadlock, and a read view that is older than a rebuilt table. */
    private static final Set<Integer> CONFLICTS = Set.of(1205, 1213, 1412);

    @Override
    public String source() {
      return "tables: [shop.*], %s: {address: \"127.0.0.1:%d\", user: %s, passwordFile: %s}"
          .formatted(name, server.port(), DatabaseServer.CAPTURE_USER, name);
    }

    @Override
    public Connection connect() throws SQLException {
      Connection session = server.connect();
      execute(session, "USE shop", "SET lock_wait_timeout = 2, innodb_lock_wait_timeout = 2");
      return session;
    }

    @Override
    public Connection connectAsAdministrator() throws SQLException {
      return server.connect();
    }

    @Override
    public void reset() {
      server.execute("DROP DATABASE IF EXISTS shop", "CREATE DATABASE shop");
    }

    @Override
    public String series(int last) {
      return """
      (WITH RECURSIVE s (i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM s WHERE i < %d)
       SELECT a.i * %d + b.i + 1 AS n FROM s a, s b HAVING n <= %d) series\
      """
          .formatted((int) Math.sqrt(last), (int) Math.sqrt(last) + 1, last);
    }

    @Override
    public String blockedByCapture() {
      return """
      SELECT DISTINCT waiting.owner_thread_id
      FROM performance_schema.metadata_locks waiting
      JOIN performance_schema.metadata_locks held ON held.object_type = waiting.object_type
        AND held.object_schema <=> waiting.object_schema
        AND held.object_name <=> waiting.object_name
        AND held.owner_thread_id <> waiting.owner_thread_id
      JOIN performance_schema.threads holder ON holder.thread_id = held.owner_thread_id
      WHERE waiting.lock_status = 'PENDING' AND held.lock_status = 'GRANTED'
        AND holder.processlist_user = '%s'
        AND (waiting.lock_type IN ('EXCLUSIVE', 'SHARED_NO_READ_WRITE')
          OR held.lock_type = 'SHARED_READ_ONLY'
          OR held.object_type IN ('GLOBAL', 'COMMIT', 'BACKUP'))
      """
          .formatted(DatabaseServer.CAPTURE_USER);
    }

    @Override
    public boolean isConflict(SQLException e) {
      return CONFLICTS.contains(e.getErrorCode());
    }

    @Override
    public void close() {
      server.kill();
    }
  }

  /** PostgreSQL. Its source selects all schemas, so also the one in which pg_repack works. */
  record Postgres(PostgresProcess server) implements Database {
    /** A lock timeout and a deadlock. */
    private static final Set<String> CONFLICTS = Set.of("55P03", "40P01");

    @Override
    public String name() {
      return "postgresql";
    }

    @Override
    public String source() {
      return """
      tables: ["*.*"], \
      postgresql: {address: "127.0.0.1:%d", database: %s, user: %s, passwordFile: postgresql}\
      """
          .formatted(server.port(), PostgresProcess.DATABASE, PostgresProcess.CAPTURE_USER);
    }

    @Override
    public Connection connect() throws SQLException {
      Connection session = server.connect();
      execute(session, "SET search_path = shop", "SET lock_timeout = '2s'");
      return session;
    }

    @Override
    public Connection connectAsAdministrator() throws SQLException {
      return server.connectAsSuperuser();
    }

    @Override
    public void reset() throws SQLException {
      server.execute(
          "DROP SCHEMA IF EXISTS shop, repack CASCADE",
          "CREATE SCHEMA shop",
          "CREATE SCHEMA repack");
    }

    @Override
    public String series(int last) {
      return "generate_series(1, " + last + ") n";
    }

    @Override
    public String blockedByCapture() {
      return """
      SELECT DISTINCT waiting.pid FROM pg_stat_activity waiting
      JOIN pg_stat_activity holder ON holder.pid = ANY (pg_blocking_pids(waiting.pid))
      WHERE waiting.wait_event_type = 'Lock' AND waiting.usename = '%s' AND holder.usename = '%s'
      """
          .formatted(PostgresProcess.OWNER, PostgresProcess.CAPTURE_USER);
    }

    @Override
    public boolean isConflict(SQLException e) {
      return CONFLICTS.contains(e.getSQLState());
    }

    @Override
    public void close() {
      server.close();
    }
  }
}
