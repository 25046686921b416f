package io.byssus.systemtests.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.IndexQuery;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.admin.NamespaceSettings;
import io.byssus.client.admin.ReplicaDescription;
import io.byssus.cluster.ChildProcess;
import io.byssus.cluster.NodeRole;
import io.byssus.systemtests.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.openqa.selenium.Keys;

/** The Cluster and Data areas follow kills, moves, backups, load and views without a reload. */
@Tag("slow")
@ResourceLock("change source test.orders")
final class ClusterEventsTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final int REPLICAS = 16;
  private static final String HTML = "<b id=injected>rack</b>";
  private static final String VIEW_AND_MIRROR =
      """
      apiVersion: byssus/v1
      kind: ChangeSource
      metadata: {name: orders}
      spec: {namespace: orders, partitions: 1}
      ---
      apiVersion: byssus/v1
      kind: ChangeSource
      metadata: {name: customers}
      spec: {namespace: customers, partitions: 1}
      ---
      apiVersion: byssus/v1
      kind: View
      metadata: {name: invoices}
      spec:
        from: orders
        table: namespace.orders
        joins: [{name: buyer, from: customers, one: namespace.customers, by: customer}]
        document: {name: row.buyer.name}
        indexes: [{name: buyers, by: name}]
      ---
      apiVersion: byssus/v1
      kind: Sink
      metadata: {name: copy}
      spec: {from: customers, namespaces: {}}
      """;

  @RegisterExtension static final Browser BROWSER = new Browser();

  @TempDir private static Path store;
  @AutoClose private static TestCluster cluster;
  @AutoClose private static ByssusClient client;
  private static String console;

  @BeforeAll
  static void start() throws Exception {
    cluster =
        TestCluster.start(
            "console",
            REPLICAS / 2,
            config ->
                config
                    .withNodes(1, 3, 1)
                    .withEmbedded(NodeRole.KAFKA, NodeRole.CONTROL_PLANE, NodeRole.REPLAYER)
                    .withReplayers(1)
                    .withHttp()
                    .withSetting(NodeRole.SERVER, "labels", Map.of("place", HTML))
                    .withStore(Map.of("url", "file:" + store)));
    client = cluster.client().build();
    console = cluster.processes().httpUrl("dispatcher-1") + "/#";
  }

  @AfterEach
  void awaitServing() throws InterruptedException {
    cluster.processes().awaitReady(TIMEOUT);
  }

  @Test
  void aKilledServerAppearsWithWhatToDoAndDisappearsWhenItIsBack() throws Exception {
    BROWSER.open(console);
    BROWSER.awaitText(".health", "The cluster is healthy");
    BROWSER.awaitText(".stat", "Nodes up", "6 of 6");
    int held =
        client.admin().listNodes().stream()
            .filter(node -> node.id().equals("server-2"))
            .findFirst()
            .orElseThrow()
            .replicas();

    cluster.processes().process("server-2").kill();
    BROWSER.awaitText(".stat", "Nodes up", "5 of 6");
    BROWSER.awaitCount(".shard-row .cell.down", held);
    BROWSER.awaitText(".health", "The cluster is at risk", "server-2");
    assertTrue(BROWSER.texts(".findings .muted").stream().noneMatch(String::isBlank));
    BROWSER.screenshot("cluster-killed-server");
    BROWSER.click("Nodes");
    BROWSER.awaitText("tbody tr:first-child", "server-2", "Down", "place=" + HTML);
    BROWSER.awaitCount("#injected", 0);

    BROWSER.click("Overview");
    cluster.processes().start("server-2");
    BROWSER.awaitText(".stat", "Nodes up", "6 of 6");
    BROWSER.awaitCount(".shard-row .cell.caught-up", REPLICAS);
    BROWSER.awaitText(".health", "The cluster is healthy");
  }

  @Test
  void aClusterWhoseDispatcherHangsIsNotShownAsHealthy() throws Exception {
    BROWSER.open(console);
    BROWSER.awaitText(".health", "The cluster is healthy");
    BROWSER.awaitCount(".shard-row .cell.caught-up", REPLICAS);
    BROWSER.allowFailure("");
    ChildProcess dispatcher = cluster.processes().process("dispatcher-1");
    dispatcher.suspend();
    try {
      BROWSER.awaitText(".notice", "Cannot check the cluster's health", "Cannot reach");
      BROWSER.awaitCount(".stale .shard-grid", 1);
      BROWSER.awaitText(".stat", "Nodes up", "–");
    } finally {
      dispatcher.resume();
    }
    BROWSER.awaitText(".health", "The cluster is healthy");
    BROWSER.awaitCount(".stale", 0);
  }

  @Test
  void aConfirmedMoveIsVisibleWhileItRunsAndAfterwards() throws Exception {
    List<String> holders = holders(3);
    String target =
        cluster.processes().nodes(NodeRole.SERVER).stream()
            .filter(server -> !holders.contains(server))
            .findFirst()
            .orElseThrow();
    BROWSER.open(console + "/cluster/shards?shard=3");
    BROWSER.click("table[aria-label=Replicas] tr:first-child", "Move");
    BROWSER.awaitText("dialog", "Move shard 3 off " + holders.get(0), target);

    // The move cannot finish while its destination is paused.
    ChildProcess destination = cluster.processes().process(target);
    destination.suspend();
    try {
      BROWSER.click("dialog", "Move");
      BROWSER.awaitText("table[aria-label=Moves] tr", holders.get(0), target + ": ");
      BROWSER.awaitCount(".shard-row .cell.leaving", 1);
      BROWSER.screenshot("cluster-move");
    } finally {
      destination.resume();
    }
    BROWSER.awaitCount(".shard-row .cell.leaving", 0);
    BROWSER.awaitText("table[aria-label=Replicas] tr", target, "Caught up");
    assertEquals(List.of(holders.get(1), target), holders(3));
    BROWSER.click("Operations");
    BROWSER.awaitText("tr", "move-shard", "Succeeded", target);
    BROWSER.screenshot("cluster-operations");
  }

  private static List<String> holders(int shard) {
    return client.admin().listShards().get(shard).replicas().stream()
        .map(ReplicaDescription::nodeId)
        .toList();
  }

  @Test
  void aBackupIsTakenAndVerified() {
    BROWSER.open(console + "/cluster/backups");
    BROWSER.click("Back up now");
    BROWSER.click("dialog", "Back up now");
    BROWSER.awaitText("tr", "Complete", "Request");
    BROWSER.screenshot("cluster-backups");
    BROWSER.click("Verify");
    BROWSER.click("dialog", "deep");
    BROWSER.click("dialog", "Verify");
    BROWSER.awaitText(".facts", "Succeeded", "deep=true");
  }

  @Test
  void loadAppearsInTheCharts() {
    client.admin().createNamespace("load");
    Namespace load = client.namespace("load");
    BROWSER.open(console);
    BROWSER.await(
        () -> {
          load.put(Key.of("k"), "v");
          load.get(Key.of("k"));
          List<String> legend = BROWSER.texts(".legend b");
          // Reads, writes, failures if there were any, and four latencies.
          assertTrue(legend.size() >= 6, legend::toString);
          // A rate is shown as a dash until it has been measured.
          assertTrue(!legend.subList(0, 2).contains("–"), legend::toString);
          assertTrue(Double.parseDouble(legend.get(0)) > 0, legend::toString);
          assertTrue(Double.parseDouble(legend.get(1)) > 0, legend::toString);
          assertTrue(
              legend.stream().skip(legend.size() - 4L).allMatch(ms -> ms.endsWith("s")),
              legend::toString);
        });
  }

  @Test
  void aViewShowsTheRowsOfADocumentAndItsChanges() {
    for (String name : List.of("orders", "customers")) {
      client
          .admin()
          .createNamespace(NamespaceSettings.of(name).withChangeRetention(Duration.ofHours(1)));
    }
    Namespace customers = client.namespace("customers");
    customers.put(Key.of("c-7"), "{\"name\":\"" + HTML + "\",\"points\":9007199254740993}");
    client.namespace("orders").put(Key.of("17"), "{\"customer\":\"c-7\"}");
    client.definitions().apply(VIEW_AND_MIRROR);

    BROWSER.open(console + "/data");
    BROWSER.awaitText("tr", "copy-customers", "Derived");
    BROWSER.click("invoices");
    BROWSER.click("17");
    BROWSER.awaitText(".value pre", HTML);
    BROWSER.click("Read rows");
    BROWSER.click("dialog", "Read rows");
    BROWSER.awaitText(".source-row", "namespace.orders 17", "\"customer\": \"c-7\"");
    BROWSER.open(BROWSER.address());
    BROWSER.awaitText(".source-row", "namespace.customers c-7", "9007199254740993", HTML);
    BROWSER.awaitCount("#injected", 0);
    BROWSER.screenshot("data-source-rows");

    BROWSER.click("Query an index");
    BROWSER.type("Index", "buyers");
    BROWSER.type("Value", HTML);
    BROWSER.await(
        () ->
            assertEquals(
                1,
                client.views().find("invoices", IndexQuery.of("buyers", HTML)).documents().size()));
    BROWSER.click("Find");
    BROWSER.awaitText("tr", "17", HTML);
    BROWSER.awaitCount("#injected", 0);
    BROWSER.type("Value", "[9007199254740993, \"" + HTML.replace("\"", "\\\"") + "\"]");
    BROWSER.type("Filter", "params.shown");
    BROWSER.type("Parameters", "{\"shown\": false}");
    BROWSER.click("Find");
    BROWSER.awaitText("main", "No documents match");
    BROWSER.type("Parameters", "{\"shown\": true}");
    BROWSER.click("Find");
    BROWSER.awaitText("tr", "17", HTML);
    BROWSER.awaitText("header", "for 2 values", "\"9007199254740993\"");
    BROWSER.awaitText(".condition", "Read at");
    BROWSER.screenshot("data-find");
    for (String list : List.of("['NL','BE']", "[NL, BE]", "[\"NL\",]")) {
      BROWSER.type("Value", "NL, BE", Keys.ENTER);
      BROWSER.awaitText(".card", "for 1 value: \"NL, BE\"", "No documents match");
      BROWSER.type("Value", list, Keys.ENTER);
      BROWSER.awaitText(".notice.bad", "not a JSON list");
      BROWSER.awaitNoText("main", "No documents match");
    }

    BROWSER.click("Live changes");
    BROWSER.awaitText(".badge", "Live");
    customers.put(Key.of("c-7"), "{\"name\":\"second\"}");
    BROWSER.awaitText("tr", "Put", "17", "{\"name\":\"second\"}");

    BROWSER.open(console + "/data/copy-customers?tab=changes");
    BROWSER.awaitText(".badge", "Live");
    customers.delete(Key.of("c-7"));
    BROWSER.awaitText("tr", "Deleted", "namespace.customers", "c-7");
  }
}
