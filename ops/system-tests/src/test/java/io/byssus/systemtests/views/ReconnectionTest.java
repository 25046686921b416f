package io.byssus.systemtests.views;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.definitions.AppliedDefinition;
import io.byssus.client.definitions.DefinitionChange;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.client.operations.OperationState;
import io.byssus.cluster.NodeRole;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.systemtests.Retryable;
import io.byssus.systemtests.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** New logins and addresses of a source, with a view whose join queries the database. */
@Tag("slow")
final class ReconnectionTest {
  private static final String SOURCE =
      """
      apiVersion: byssus/v1
      kind: ChangeSource
      metadata: {name: moving}
      spec:
        mariadb:
          address: %s
          user: %s
          passwordFile: db
        tables: [shop.*]
        partitions: %d
      """;

  private static final String READERS =
      """
      apiVersion: byssus/v1
      kind: Sink
      metadata: {name: mirror}
      spec: {from: moving, tables: [shop.invoice]}
      ---
      apiVersion: byssus/v1
      kind: View
      metadata: {name: invoices}
      spec:
        from: moving
        table: shop.invoice
        partitions: 1
        joins: [{one: shop.coupon, by: code}]
        document: {label: row.coupon.label}
      """;

  private ByssusClient client;

  @Test
  void onlyAnotherDatabaseCausesARebuild() throws Exception {
    TestCluster.with(
        "reconnection",
        2,
        config -> config.withNodes(1, 1, 1).withEmbedded(NodeRole.values()).withReplayers(1),
        cluster -> {
          Path directory = cluster.directory();
          Files.writeString(directory.resolve("secrets/db"), EmbeddedMariaDb.CAPTURE_PASSWORD);
          try (var database = EmbeddedMariaDb.start(directory.resolve("mariadb"));
              ByssusClient opened = cluster.client().build()) {
            client = opened;
            changeLogin(database);
            changeAddress(database, directory.resolve("other"));
          }
        });
  }

  private void changeLogin(EmbeddedMariaDb database) throws Exception {
    String address = "127.0.0.1:" + database.port();
    createTables(database, "first");
    client.definitions().apply(SOURCE.formatted(address, EmbeddedMariaDb.CAPTURE_USER, 1));
    client.definitions().apply(READERS);
    awaitLabel(1, "first");
    int first = source().number();

    // The login is replaced while a rebuild waits for the database.
    database.execute("RENAME USER capture TO renewed", "KILL USER capture");
    client.definitions().apply(SOURCE.formatted(address, EmbeddedMariaDb.CAPTURE_USER, 2));
    insert(database, 2, "meanwhile");
    List<Integer> generations = generations();
    reconnect(SOURCE.formatted(address, "renewed", 2));
    awaitLabel(2, "meanwhile");
    await(
        () ->
            client.definitions().list().stream()
                .allMatch(definition -> definition.current().equals(definition.serving())));
    assertEquals(generations, generations());

    client.definitions().rollback("ChangeSource", "moving");
    assertEquals(first, source().number());
    insert(database, 3, "rolled back");
    awaitLabel(3, "rolled back");
    long check = client.operations().start("verify", "Sink", "mirror", Map.of()).id();
    assertEquals(OperationState.SUCCEEDED, client.operations().await(check, now -> {}).state());
    var applied = client.definitions().apply(SOURCE.formatted(address, "renewed", 1)).get(0);
    assertEquals(DefinitionChange.UNCHANGED, applied.change());

    database.execute(
        "CREATE USER narrow IDENTIFIED BY '%s'".formatted(EmbeddedMariaDb.CAPTURE_PASSWORD),
        "GRANT RELOAD, SHOW DATABASES, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO narrow",
        "GRANT SELECT ON shop.invoice TO narrow");
    client.definitions().apply(SOURCE.formatted(address, "narrow", 1));
    await(() -> source().parts().toString().contains("can read shop.coupon: GRANT SELECT"));
    assertTrue(source().isReconnecting());
    database.execute("GRANT SELECT ON shop.coupon TO narrow");
    await(() -> !source().isReconnecting());
  }

  private void changeAddress(EmbeddedMariaDb database, Path otherData) throws Exception {
    int first = source().number();
    List<Integer> generations = generations();
    String same = SOURCE.formatted("localhost:" + database.port(), "renewed", 1);
    reconnect(same);
    insert(database, 4, "moved");
    awaitLabel(4, "moved");
    assertEquals(generations, generations());

    try (var other = EmbeddedMariaDb.start(otherData)) {
      createTables(other, "other");
      String address = "127.0.0.1:" + other.port();
      client.definitions().apply(SOURCE.formatted(address, EmbeddedMariaDb.CAPTURE_USER, 1));
      insert(database, 5, "not mixed");
      awaitLabel(1, "other");
      assertNotEquals(first, source().number());
      assertEquals(Optional.empty(), document(4));

      client.definitions().apply(same);
      assertEquals(first, source().number());
      awaitLabel(5, "not mixed");
      awaitLabel(1, "first");
    }
  }

  private void reconnect(String yaml) {
    assertTrue(client.definitions().validate(yaml).get(0).inPlace());
    AppliedDefinition applied = client.definitions().apply(yaml).get(0);
    assertTrue(applied.inPlace() && applied.definition().current().orElseThrow().isReconnecting());
    await(() -> !source().isReconnecting());
  }

  private static void createTables(EmbeddedMariaDb database, String label) {
    database.execute(
        "CREATE DATABASE shop CHARACTER SET utf8mb4",
        "CREATE TABLE shop.coupon (code VARCHAR(20) PRIMARY KEY, label TEXT)",
        "CREATE TABLE shop.invoice (id INT PRIMARY KEY, code VARCHAR(20))");
    insert(database, 1, label);
  }

  /** Only the database's collation makes the two codes equal. */
  private static void insert(EmbeddedMariaDb database, int id, String label) {
    database.execute(
        "INSERT INTO shop.coupon VALUES ('Été %d', '%s')".formatted(id, label),
        "INSERT INTO shop.invoice VALUES (%1$d, 'ETE %1$d')".formatted(id));
  }

  private GenerationDescription source() {
    return client.definitions().get("ChangeSource", "moving").current().orElseThrow();
  }

  private List<Integer> generations() {
    return client.definitions().list().stream()
        .flatMap(definition -> definition.generations().stream())
        .map(GenerationDescription::number)
        .sorted()
        .toList();
  }

  private Optional<String> document(int id) {
    return client
        .views()
        .get("invoices", Key.of(String.valueOf(id)))
        .map(found -> found.valueUtf8());
  }

  private void awaitLabel(int id, String label) {
    await(
        () ->
            client.definitions().get("View", "invoices").serving().isPresent()
                && document(id).filter(json -> json.contains(label)).isPresent());
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(250))
        .ignoreExceptionsMatching(Retryable::isTransientOrAbsent)
        .until(condition);
  }
}
