package io.byssus.systemtests.graph;

import static io.byssus.client.ResultCondition.Code.BEHIND;
import static io.byssus.client.ResultCondition.Code.COLUMN_MISSING;
import static io.byssus.client.ResultCondition.Code.HIDDEN_VALUES;
import static io.byssus.client.ResultCondition.Code.INCOMPLETE;
import static io.byssus.client.ResultCondition.Code.INPUT_LOST;
import static io.byssus.client.ResultCondition.Code.NEW_COLUMN;
import static io.byssus.client.ResultCondition.Code.TABLE_MISSING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Streams;
import io.byssus.client.After;
import io.byssus.client.ByssusClient;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.NamespaceNotFoundException;
import io.byssus.client.ReadOptions;
import io.byssus.client.RefusedException;
import io.byssus.client.ResultCondition;
import io.byssus.client.ResultReport;
import io.byssus.client.ScanAll;
import io.byssus.client.admin.NamespaceSettings;
import io.byssus.client.changes.ChangeKind;
import io.byssus.client.changes.DatabaseChange;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.model.ErrorValue;
import io.byssus.ports.FreePorts;
import io.byssus.systemtests.Retryable;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.counting.Receiver;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads and waits state the holds of capture, and only for the results that they affect. */
@Tag("slow")
final class HeldReadsTest implements Receiver.Listener {
  private static final String DEFINITIONS =
      """
      {apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: holding}, spec: {partitions: 1,
        mariadb: {address: "127.0.0.1:%d", user: capture, passwordFile: db}, tables: [shop.*],
        maskColumns: [shop.users.secret]}}
      ---
      {apiVersion: byssus/v1, kind: Sink, metadata: {name: mirror}, spec: {from: holding}}
      ---
      {apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: slow}, spec: {partitions: 1,
        mariadb: {address: "127.0.0.1:%1$d", user: capture, passwordFile: db}, tables: [wide.*],
        snapshotRowsPerSecond: 10}}
      ---
      {apiVersion: byssus/v1, kind: Sink, metadata: {name: slow}, spec: {from: slow}}
      ---
      {apiVersion: byssus/v1, kind: View, metadata: {name: wide-items}, spec: {from: slow, table: wide.items, partitions: 1}}
      ---
      {apiVersion: byssus/v1, kind: Sink, metadata: {name: hook}, spec: {from: holding, tables: [shop.counter],
        webhook: {url: "%2$s", secretFile: hook, body: {n: "has(row.n) ? row.n : 0"}}}}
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
      {apiVersion: byssus/v1, kind: Aggregate, metadata: {name: tested-totals}, spec: {from: View/whole,
        by: row.id, partitions: 1, values: [{name: n, compute: sum, of: "has(row.n) ? row.n : 0"}]}}
      ---
      {apiVersion: byssus/v1, kind: View, metadata: {name: tested}, spec: {from: holding,
        table: shop.counter, partitions: 1, document: {n: "has(row.n) ? row.n : 0"}}}
      ---
      {apiVersion: byssus/v1, kind: View, metadata: {name: links},
        spec: {from: holding, table: shop.links, partitions: 1, document: {part: row.part}}}
      ---
      {apiVersion: byssus/v1, kind: View, metadata: {name: linked}, spec: {from: holding,
        table: shop.parts, partitions: 1, joins: [{name: links, many: shop.links, by: part}],
        document: {links: size(row.links)}}}
      ---
      {apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: holding-blobs}, spec: {namespace: blobs}}
      ---
      {apiVersion: byssus/v1, kind: Sink, metadata: {name: saved}, spec: {from: holding-blobs}}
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

  private final List<String> received = new CopyOnWriteArrayList<>();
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
    Files.writeString(cluster.directory().resolve("secrets/hook"), Receiver.SECRET);
    try (var receiver = new Receiver(FreePorts.nextUntilExit(), this);
        var started = EmbeddedMariaDb.start(cluster.directory().resolve("mariadb"));
        ByssusClient opened = cluster.client().build()) {
      database = started;
      client = opened;
      conditions = new ReadConditions(client, cluster);
      database.execute(
          "CREATE DATABASE shop",
          "CREATE DATABASE wide",
          "CREATE TABLE wide.items (id INT PRIMARY KEY) SELECT 1 AS id",
          "CREATE TABLE shop.counter (id INT PRIMARY KEY, n INT) SELECT 1 AS id, 7 AS n",
          "CREATE TABLE shop.parts (id INT PRIMARY KEY, n INT) SELECT 1 AS id, 3 AS n",
          "CREATE TABLE shop.links (url VARCHAR(2000) CHARSET ascii PRIMARY KEY, part INT)",
          "CREATE TABLE shop.old (id INT PRIMARY KEY) SELECT 1 AS id",
          "CREATE TABLE shop.users (id INT PRIMARY KEY, name TEXT, secret TEXT)",
          "CREATE TABLE shop.notes (id INT PRIMARY KEY, secret TEXT)",
          "INSERT INTO shop.notes VALUES (1, 'a'), (2, 'b')");
      client
          .admin()
          .createNamespace(NamespaceSettings.of("blobs").withChangeRetention(Duration.ofHours(1)));
      client.definitions().apply(DEFINITIONS.formatted(database.port(), receiver.url()));
      Awaitility.await()
          .atMost(Duration.ofMinutes(2))
          .untilAsserted(() -> assertEquals(List.of(), unserved()));
      conditions.awaitCurrent("pages", "totals", "copies", "mirror-old");
      breakAndCorrectAKey();
      writeAndRemoveALongKey();
      mirrorALongKey();
      addAColumn();
      renameColumnAndDropTable();
      exposeHiddenValues(cluster);
      received.removeIf("{\"n\":7}"::equals);
      assertEquals(List.of(), received);
    }
  }

  @Override
  public void add(JsonNode key, JsonNode data, boolean ignored) {
    received.add(data.toString());
  }

  @Override
  public void addViolation(String text) {
    received.add(text);
  }

  private List<DefinitionDescription> unserved() {
    return client.definitions().list().stream()
        .filter(one -> one.serving().isEmpty())
        .map(one -> client.definitions().get(one.kind(), one.name()))
        .toList();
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

  private void writeAndRemoveALongKey() {
    for (String removal : List.of("DELETE FROM shop.links", "TRUNCATE shop.links")) {
      database.execute("INSERT INTO shop.links VALUES (REPEAT('x', 2000), 1)");
      assertEquals("{\"links\":1}", document("linked"));
      conditions.awaitCommits("links");
      assertEquals(List.of(true), errors("links"));
      assertAbsenceIsMarked(Key.of("x".repeat(2_000)));

      database.execute(removal);
      assertEquals("{\"links\":0}", document("linked"));
      conditions.awaitCommits("links");
      assertEquals(List.of(), errors("links"));
    }
    database.execute("INSERT INTO shop.links VALUES ('byssus_error:404', 1)");
    conditions.awaitCommits("links");
    assertEquals(List.of(false), errors("links"), "an ordinary key");
  }

  private void assertAbsenceIsMarked(Key key) {
    var single = new ResultReport();
    var several = new ResultReport();
    Namespace links = client.namespace("links");
    links.get(key, ReadOptions.defaults().withResultReport(single));
    links.multiGet(List.of(Key.of("a"), key), ReadOptions.defaults().withResultReport(several));
    assertEquals(INCOMPLETE, single.condition().orElseThrow().code());
    assertEquals(INCOMPLETE, several.condition().orElseThrow().code());
  }

  /** The text of a binary key is longer than the key. */
  private void mirrorALongKey() {
    Key key = Key.of(HexFormat.of().parseHex("ff".repeat(4_000)), new byte[0]);
    client.namespace("blobs").put(key, "{}");
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .ignoreException(NamespaceNotFoundException.class)
        .until(() -> errors("saved-blobs"), List.of(true)::equals);
    client.namespace("blobs").delete(key);
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> errors("saved-blobs"), List::isEmpty);
  }

  /** The snapshot takes 20 seconds. */
  private void addAColumn() {
    database.execute("INSERT INTO wide.items SELECT seq FROM wide.seq_2_to_200");
    conditions.awaitCommits("slow-items");
    database.execute("ALTER TABLE wide.items ADD size INT DEFAULT 3");
    ResultReport first = new ResultReport();
    client.readAfter(
        "slow-items",
        After.now().withTimeout(Duration.ofMinutes(1)),
        options ->
            client.namespace("slow-items").get(Key.of("200"), options.withResultReport(first)));
    assertEquals(Optional.of(NEW_COLUMN), first.condition().map(ResultCondition::code));
    conditions.await("wide-items", NEW_COLUMN);
    database.execute("INSERT INTO wide.items VALUES (300, 4)");
    conditions.awaitCommits("slow-items");
    assertEquals("{\"id\":300,\"size\":4}", item("300"));
    conditions.awaitCurrent("slow-items", "wide-items");
    assertEquals("{\"id\":200,\"size\":3}", item("200"));
  }

  private String item(String id) {
    ReadOptions exact = ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);
    return client.namespace("slow-items").get(Key.of(id), exact).orElseThrow().valueUtf8();
  }

  private List<Boolean> errors(String namespace) {
    ReadOptions exact = ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);
    try (var rows = client.namespace(namespace).scanAll(ScanAll.defaults(), exact)) {
      return Streams.stream(rows.iterator()).map(row -> ErrorValue.occursIn(row.value())).toList();
    }
  }

  private void renameColumnAndDropTable() {
    database.execute("ALTER TABLE shop.counter RENAME COLUMN n TO m", "DROP TABLE shop.old");
    conditions.assertWaitFails("totals", COLUMN_MISSING, "no longer has the column n");
    conditions.assertCommandsReport(COLUMN_MISSING, "no longer has the column n");
    conditions.await("mirror-old", TABLE_MISSING);
    conditions.assertWaitFails("mirror-old", TABLE_MISSING, "shop.old");
    conditions.awaitCurrent("mirror-counter", "mirror-notes", "copies", "whole");
    conditions.assertWaitFails("indexed", COLUMN_MISSING, "no longer has the column n");
    for (String result :
        List.of(total("whole-totals"), total("tested-totals"), document("whole-pages"))) {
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
    assertEquals("{\"id\":1}", document("whole-pages"));
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .until(this::totals, found -> found.current().equals(found.serving()));
    assertEquals(TOTAL, total("totals"));
  }

  private void rebuildWhileHeld() {
    rebuildWhileHeld("Aggregate", "totals", "row.n", "(row.n)");
    assertEquals(TOTAL, client.signals().values("totals", "1").values());
    rebuildWhileHeld("Sink", "hook", ": 0", ": 1");
    rebuildWhileHeld("View", "tested", ": 0", ": 1");
    assertEquals(
        "{\"n\":7}", client.namespace("tested").get(Key.of("1")).orElseThrow().valueUtf8());
  }

  private void rebuildWhileHeld(String kind, String name, String text, String replacement) {
    String yaml = client.definitions().get(kind, name).serving().orElseThrow().yaml();
    client.definitions().apply(yaml.replace(text, replacement));
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(
            () ->
                client.definitions().get(kind, name).current().orElseThrow().parts().stream()
                    .anyMatch(part -> part.error().contains("no longer has the column n")));
  }

  private DefinitionDescription totals() {
    return client.definitions().get("Aggregate", "totals");
  }

  private String total(String aggregate) {
    return client.signals().after(NOW).values(aggregate, "1").values();
  }

  private String document(String view) {
    return client.views().get(view, Key.of("1"), NOW).orElseThrow().valueUtf8();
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
