package io.byssus.systemtests.graph;

import static io.byssus.client.ResultCondition.Code.BEHIND;
import static io.byssus.client.ResultCondition.Code.COLUMN_MISSING;
import static io.byssus.client.ResultCondition.Code.HIDDEN_VALUES;
import static io.byssus.client.ResultCondition.Code.INPUT_LOST;
import static io.byssus.client.ResultCondition.Code.TABLE_MISSING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.After;
import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.RefusedException;
import io.byssus.client.ScanAll;
import io.byssus.client.changes.ChangeKind;
import io.byssus.client.changes.DatabaseChange;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.systemtests.Retryable;
import io.byssus.systemtests.TestCluster;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads and waits state the holds of capture, and only for the results that they affect. */
@Tag("slow")
final class HeldReadsTest {
  private static final String DEFINITIONS =
      """
      {apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: holding}, spec: {partitions: 1,
        mariadb: {address: "127.0.0.1:%d", user: capture, passwordFile: db}, tables: [shop.*],
        maskColumns: [shop.users.secret]}}
      ---
      {apiVersion: byssus/v1, kind: Sink, metadata: {name: mirror}, spec: {from: holding}}
      ---
      {apiVersion: byssus/v1, kind: View, metadata: {name: pages},
        spec: {from: holding, table: shop.counter, partitions: 1, document: {n: row.n},
        indexes: [{name: by-n, orderBy: {n: number}}]}}
      ---
      {apiVersion: byssus/v1, kind: Aggregate, metadata: {name: totals}, spec: {from: holding,
        table: shop.counter, by: row.id, partitions: 1, values: [{name: n, compute: sum, of: row.n}]}}
      ---
      {apiVersion: byssus/v1, kind: Aggregate, metadata: {name: shares},
        spec: {from: holding, table: shop.parts, by: 12 / row.n, partitions: 1}}
      ---
      {apiVersion: byssus/v1, kind: Segment, metadata: {name: owners},
        spec: {from: holding, table: shop.parts, user: 12 / row.n, while: row.id > 0, partitions: 1}}
      ---
      {apiVersion: byssus/v1, kind: View, metadata: {name: share-pages},
        spec: {from: Aggregate/shares, document: {count: row.count}}}
      ---
      {apiVersion: byssus/v1, kind: View, metadata: {name: whole},
        spec: {from: holding, table: shop.counter, partitions: 1}}
      ---
      {apiVersion: byssus/v1, kind: View, metadata: {name: indexed}, spec: {from: holding,
        table: shop.counter, partitions: 1, indexes: [{name: by-n, by: n}]}}
      ---
      {apiVersion: byssus/v1, kind: Aggregate, metadata: {name: whole-totals}, spec: {from: View/whole,
        by: row.id, partitions: 1, values: [{name: n, compute: sum, of: row.n}]}}
      ---
      {apiVersion: byssus/v1, kind: View, metadata: {name: whole-pages},
        spec: {from: View/whole, where: row.n > 0, document: {id: row.id}}}
      ---
      {apiVersion: byssus/v1, kind: View, metadata: {name: cards},
        spec: {from: holding, table: shop.notes, partitions: 1, document: {id: row.id}}}
      ---
      {apiVersion: byssus/v1, kind: View, metadata: {name: copies},
        spec: {from: View/cards, document: {id: row.id}}}
      """;

  private static final After NOW = After.now().withTimeout(Duration.ofMinutes(2));
  private static final String TOTAL = "{\"count\":1,\"n\":7}";

  private ByssusClient client;
  private EmbeddedMariaDb database;
  private ReadConditions conditions;

  @Test
  void readsStateTheHoldsOfCapture() throws Exception {
    TestCluster.with(
        "held-reads",
        2,
        config -> config.withNodes(1, 1, 1).withEmbedded(NodeRole.values()).withReplayers(1),
        this::run);
  }

  private void run(TestCluster cluster) throws Exception {
    Files.writeString(cluster.directory().resolve("secrets/db"), EmbeddedMariaDb.CAPTURE_PASSWORD);
    try (var started = EmbeddedMariaDb.start(cluster.directory().resolve("mariadb"));
        ByssusClient opened = cluster.client().build()) {
      database = started;
      client = opened;
      conditions = new ReadConditions(client, cluster);
      database.execute(
          "CREATE DATABASE shop",
          "CREATE TABLE shop.counter (id INT PRIMARY KEY, n INT) SELECT 1 AS id, 7 AS n",
          "CREATE TABLE shop.parts (id INT PRIMARY KEY, n INT) SELECT 1 AS id, 3 AS n",
          "CREATE TABLE shop.old (id INT PRIMARY KEY) SELECT 1 AS id",
          "CREATE TABLE shop.users (id INT PRIMARY KEY, name TEXT, secret TEXT)",
          "CREATE TABLE shop.notes (id INT PRIMARY KEY, secret TEXT)",
          "INSERT INTO shop.notes VALUES (1, 'a'), (2, 'b')");
      client.definitions().apply(DEFINITIONS.formatted(database.port()));
      Awaitility.await()
          .atMost(Duration.ofMinutes(2))
          .until(
              () ->
                  client.definitions().list().stream().allMatch(one -> one.serving().isPresent()));
      conditions.awaitCurrent("pages", "totals", "copies", "mirror-old");
      breakAndCorrectAKey();
      renameColumnAndDropTable();
      exposeHiddenValues(cluster);
    }
  }

  private void breakAndCorrectAKey() {
    String[] results = {"shares", "owners-members", "share-pages"};
    conditions.awaitCurrent(results);
    database.execute("INSERT INTO shop.parts VALUES (2, 0)");
    List.of(results).forEach(name -> conditions.await(name, INPUT_LOST));
    conditions.awaitCurrent("totals", "mirror-parts");
    database.execute("UPDATE shop.parts SET n = 3");
    conditions.awaitCurrent(results);
  }

  private void renameColumnAndDropTable() {
    database.execute("ALTER TABLE shop.counter RENAME COLUMN n TO m", "DROP TABLE shop.old");
    conditions.assertWaitFails("totals", COLUMN_MISSING, "no longer has the column n");
    conditions.assertCommandsReport(COLUMN_MISSING, "no longer has the column n");
    conditions.await("mirror-old", TABLE_MISSING);
    conditions.assertWaitFails("mirror-old", TABLE_MISSING, "shop.old");
    conditions.awaitCurrent("mirror-counter", "mirror-notes", "copies", "whole");
    conditions.assertWaitFails("indexed", COLUMN_MISSING, "no longer has the column n");
    for (String result : List.of(total("whole-totals"), wholePage())) {
      assertTrue(result.contains("EVALUATION_FAILED"), result);
    }
    rebuildWhileHeld();

    int generation =
        client.definitions().get("ChangeSource", "holding").serving().orElseThrow().number();
    var future =
        new DatabaseChange(
            ChangeKind.WRITTEN,
            "shop.counter",
            "",
            "",
            "",
            Instant.EPOCH,
            false,
            false,
            generation,
            0,
            1_000_000,
            0,
            false,
            Optional.empty());
    var held =
        assertThrows(
            RefusedException.class,
            () -> client.views().await("pages", "holding", List.of(future)));
    assertEquals(Optional.of(COLUMN_MISSING), held.resultCondition());

    database.execute("ALTER TABLE shop.counter RENAME COLUMN m TO n");
    conditions.awaitCommits("totals");
    conditions.awaitCurrent("pages", "totals", "indexed");
    assertEquals(TOTAL, total("whole-totals"));
    assertEquals("{\"id\":1}", wholePage());
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .until(this::totals, found -> found.current().equals(found.serving()));
    assertEquals(TOTAL, total("totals"));
  }

  private void rebuildWhileHeld() {
    String yaml = totals().serving().orElseThrow().yaml();
    client.definitions().apply(yaml.replace("row.n", "(row.n)"));
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(
            () ->
                totals().current().orElseThrow().parts().stream()
                    .anyMatch(part -> part.error().contains("no longer has the column n")));
    assertEquals(TOTAL, client.signals().values("totals", "1").values());
  }

  private DefinitionDescription totals() {
    return client.definitions().get("Aggregate", "totals");
  }

  private String total(String aggregate) {
    return client.signals().after(NOW).values(aggregate, "1").values();
  }

  private String wholePage() {
    return client.views().get("whole-pages", Key.of("1"), NOW).orElseThrow().valueUtf8();
  }

  private void exposeHiddenValues(TestCluster cluster) throws Exception {
    database.execute("ALTER TABLE shop.notes ADD name TEXT", "DELETE FROM shop.notes WHERE id = 2");
    conditions.awaitRefused("mirror-notes", "cards", "copies");
    conditions.assertWaitFails("copies", HIDDEN_VALUES, "shop.notes");
    conditions.awaitCurrent("mirror-counter", "pages");

    ClusterProcesses nodes = cluster.processes();
    String replayer = nodes.nodes(NodeRole.REPLAYER).getFirst();
    nodes.stop(replayer, Duration.ofMinutes(1));
    for (NodeRole role : List.of(NodeRole.CONTROL_PLANE, NodeRole.SERVER)) {
      nodes.stop(nodes.nodes(role).getFirst(), Duration.ofMinutes(1));
      nodes.start(nodes.nodes(role).getFirst());
    }
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptionsMatching(Retryable::isTransient)
        .until(() -> client.namespace("pages").scanAll(ScanAll.defaults()).hasNext());
    conditions.await("pages", BEHIND);
    conditions.assertRefused("mirror-notes");
    conditions.assertRefused("copies");

    nodes.start(replayer);
    conditions.await("mirror-old", TABLE_MISSING);
    database.execute("ALTER TABLE shop.notes DROP secret");
    conditions.awaitCurrent("mirror-notes", "copies");
    String row = client.namespace("mirror-notes").get(Key.of("1")).orElseThrow().valueUtf8();
    assertFalse(row.contains("secret"), row);
    assertEquals(Optional.empty(), client.namespace("mirror-notes").get(Key.of("2")));
  }
}
