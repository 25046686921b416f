package io.byssus.systemtests.capture;

import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.WriteOptions;
import io.byssus.client.admin.ConflictRule;
import io.byssus.client.admin.NamespaceSettings;
import io.byssus.databases.PostgresProcess;
import io.byssus.keys.TableName;
import io.byssus.ports.FreePorts;
import io.byssus.testkit.Program;
import io.byssus.testkit.dynamodb.DynamoDbServer;
import io.byssus.testkit.dynamodb.FakeDynamoDb;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A system with one table whose rows have an id and a number {@code n}. */
sealed interface Store extends AutoCloseable {
  /** The name of the table in each system. */
  String TABLE = "entries";

  /**
   * A write. No two writes have the same number.
   *
   * @param from the id of the row that is deleted or moved; 0 for none
   * @param to the id of the row that is written; 0 for none
   */
  record Write(int from, int to, long n) {}

  /** The name of its change source. */
  String name();

  TableName table();

  /** The settings of its change source, as entries of a YAML flow mapping. */
  String settings();

  /** Applies writes to different rows. Repeating the call after a failure changes nothing twice. */
  void write(List<Write> writes) throws Exception;

  @Override
  void close();

  /** A PostgreSQL server that can crash. */
  final class Postgres implements Store {
    private final Path data;
    private volatile PostgresProcess server;

    Postgres(Path data, Path secrets) throws IOException, SQLException {
      this.data = data;
      Files.writeString(secrets.resolve("postgres"), PostgresProcess.CAPTURE_PASSWORD);
      server = PostgresProcess.start(Program.POSTGRESQL.require(), data, FreePorts.nextUntilExit());
      server.execute("CREATE TABLE entries (id integer PRIMARY KEY, n bigint NOT NULL)");
    }

    @Override
    public String name() {
      return "postgres";
    }

    @Override
    public TableName table() {
      return new TableName("public", TABLE);
    }

    @Override
    public String settings() {
      return """
      tables: [public.entries], postgresql: {address: "127.0.0.1:%d", database: %s, user: %s, \
      passwordFile: postgres}\
      """
          .formatted(server.port(), PostgresProcess.DATABASE, PostgresProcess.CAPTURE_USER);
    }

    @Override
    public void write(List<Write> writes) throws SQLException {
      try (Connection connection = server.connect();
          Statement statement = connection.createStatement()) {
        connection.setAutoCommit(false);
        for (Write write : writes) {
          statement.addBatch(sql(write).formatted(write.from, write.to, write.n));
        }
        statement.executeBatch();
        connection.commit();
      }
    }

    private static String sql(Write write) {
      if (write.from == 0) {
        return "INSERT INTO entries VALUES (%2$d, %3$d) ON CONFLICT (id)"
            + " DO UPDATE SET n = %3$d WHERE entries.n < %3$d";
      }
      return write.to == 0
          ? "DELETE FROM entries WHERE id = %1$d"
          : "UPDATE entries SET id = %2$d, n = %3$d WHERE id = %1$d";
    }

    void startAgain() throws IOException {
      server = PostgresProcess.start(Program.POSTGRESQL.require(), data, server.port());
    }

    @Override
    public void close() {
      server.close();
    }
  }

  /** A namespace of the cluster. Its versions make a repeated or delayed write lose. */
  final class Records implements Store {
    private final Namespace namespace;

    Records(ByssusClient client) {
      client
          .admin()
          .createNamespace(
              NamespaceSettings.of(TABLE)
                  .withConflictRule(ConflictRule.VERSION)
                  .withChangeRetention(Duration.ofHours(2)));
      namespace = client.namespace(TABLE);
    }

    @Override
    public String name() {
      return "namespace";
    }

    @Override
    public TableName table() {
      return new TableName("namespace", TABLE);
    }

    @Override
    public String settings() {
      return "namespace: " + TABLE;
    }

    @Override
    public void write(List<Write> writes) {
      List<CompletableFuture<?>> results = new ArrayList<>();
      for (Write write : writes) {
        WriteOptions version = WriteOptions.defaults().withVersion(write.n);
        if (write.from != 0) {
          results.add(namespace.deleteAsync(Key.of("" + write.from), version));
        }
        if (write.to != 0) {
          byte[] value = ("{\"n\":\"" + write.n + "\"}").getBytes(StandardCharsets.UTF_8);
          results.add(namespace.putAsync(Key.of("" + write.to), value, version));
        }
      }
      CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new)).join();
    }

    @Override
    public void close() {}
  }

  /** A fake DynamoDB whose stream can be split. */
  final class DynamoDb implements Store {
    private final FakeDynamoDb server = FakeDynamoDb.start();

    DynamoDb(Path secrets) throws IOException {
      Files.writeString(secrets.resolve("access-key"), DynamoDbServer.ACCESS_KEY);
      Files.writeString(secrets.resolve("secret-key"), DynamoDbServer.SECRET_KEY);
      server.createTable(TABLE, "id:N");
    }

    @Override
    public String name() {
      return "dynamodb";
    }

    @Override
    public TableName table() {
      return new TableName("dynamodb", TABLE);
    }

    @Override
    public String settings() {
      return """
      tables: [dynamodb.entries], dynamodb: {region: %s, endpoint: "%s", \
      accessKeyIdFile: access-key, secretAccessKeyFile: secret-key}\
      """
          .formatted(DynamoDbServer.REGION, server.endpoint());
    }

    @Override
    public void write(List<Write> writes) throws IOException {
      for (Write write : writes) {
        if (write.from != 0) {
          server.delete(TABLE, "{\"id\":{\"N\":\"%d\"}}".formatted(write.from));
        }
        if (write.to != 0) {
          server.put(
              TABLE, "{\"id\":{\"N\":\"%d\"},\"n\":{\"N\":\"%d\"}}".formatted(write.to, write.n));
        }
      }
    }

    void split() throws IOException {
      server.split(TABLE);
    }

    @Override
    public void close() {
      server.close();
    }
  }
}
