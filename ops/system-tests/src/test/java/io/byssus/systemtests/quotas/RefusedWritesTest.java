package io.byssus.systemtests.quotas;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.Consistency;
import io.byssus.client.IndeterminateException;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.NotWrittenException;
import io.byssus.client.OperationOptions;
import io.byssus.client.ReadOptions;
import io.byssus.client.Scan;
import io.byssus.client.StreamedWriter;
import io.byssus.client.WriteOptions;
import io.byssus.client.WriterOptions;
import io.byssus.client.admin.NamespaceSettings;
import io.byssus.cluster.NodeRole;
import io.byssus.model.ErrorCode;
import io.byssus.systemtests.CommandResult;
import io.byssus.systemtests.Metrics;
import io.byssus.systemtests.TestCluster;
import io.byssus.testkit.Background;
import io.byssus.testkit.SmallDisk;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Three servers, each on a disk of 48 MiB, hold two shards with two replicas each. */
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class RefusedWritesTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  /** Longer than the deadline of any definition's write. */
  private static final Duration OUTAGE = Duration.ofSeconds(35);

  private static final WriteOptions BRIEFLY =
      WriteOptions.defaults().withDeadline(Duration.ofSeconds(3));
  private static final ReadOptions LATEST =
      ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);
  private static final String DEFINITIONS =
      """
      {apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: orders}, spec: {namespace: orders, partitions: 1}}
      ---
      {apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: buyers}, spec: {namespace: buyers, partitions: 1}}
      ---
      apiVersion: byssus/v1
      kind: View
      metadata: {name: invoices}
      spec:
        from: orders
        table: namespace.orders
        joins: [{name: buyer, from: buyers, one: namespace.buyers, by: customer}]
        document: {name: row.buyer.name}
      ---
      {apiVersion: byssus/v1, kind: Signal, metadata: {name: seen}, spec: {topic: visits, id: event.id, partitions: 1}}
      """;
  private static final String MIRROR =
      "{apiVersion: byssus/v1, kind: Sink, metadata: {name: copy}, spec: {from: orders, namespaces:"
          + " {}}}";

  private static final List<SmallDisk> disks = new ArrayList<>();
  private static TestCluster cluster;
  private static ByssusClient client;
  private static Namespace plain;

  @BeforeAll
  static void start() throws Exception {
    cluster =
        TestCluster.start(
            "disks",
            2,
            config -> {
              for (int i = 1; i <= 3; i++) {
                disks.add(SmallDisk.mount(config.directory().resolve("server-" + i + "/data"), 48));
              }
              return config
                  .withNodes(1, 3, 1)
                  .withEmbedded(NodeRole.KAFKA)
                  .withReplayers(1)
                  .withHttp();
            });
    client = cluster.client().build();
    client.admin().createNamespace("plain");
    plain = client.namespace("plain");
  }

  @AfterEach
  void freeDisks() throws IOException {
    for (SmallDisk disk : disks) {
      disk.free();
    }
  }

  @AfterAll
  static void stop() throws IOException {
    // A mount point cannot be deleted with the cluster's directory.
    disks.forEach(SmallDisk::close);
    if (cluster != null) {
      client.close();
      cluster.close();
    }
  }

  @Test
  @Order(1)
  void oneFullServerRefusesNoWriteAndReceivesNoReplica() throws Exception {
    List<String> holders =
        client.admin().listShards().get(0).replicas().stream()
            .map(replica -> replica.nodeId())
            .toList();
    int spare =
        List.of(1, 2, 3).stream()
            .filter(n -> !holders.contains("server-" + n))
            .findFirst()
            .orElseThrow();
    String target = "server-" + spare;
    disks.get(spare - 1).fillTo(95);
    patiently()
        .untilAsserted(
            () -> run("admin status").expect(1, "risk: the disk of " + target + " is 95% full"));
    run("admin nodes").expect(0, "up, disk full", "95%");
    for (int i = 0; i < 20; i++) {
      plain.put(Key.of("k" + i), "v");
    }
    run("admin move-shard 0 --from " + holders.get(0) + " --to " + target)
        .expect(2, target + " has room for only 0 B");
    for (String node : cluster.processes().nodes()) {
      if (!node.startsWith("kafka")) {
        assertTrue(
            Metrics.value(cluster.processes().metricsAddress(node), "byssus_disk_free_bytes") > 0,
            node);
      }
    }
    assertTrue(client.admin().listNodes().stream().allMatch(node -> node.disk().isPresent()));
  }

  @Test
  @Order(2)
  void writersAreRefusedWhileDerivedDataAndImportsWait() throws Exception {
    for (String name : List.of("orders", "buyers")) {
      client
          .admin()
          .createNamespace(NamespaceSettings.of(name).withChangeRetention(Duration.ofHours(1)));
    }
    client.namespace("buyers").put(Key.of("b"), "{\"name\":\"Ada\"}");
    client.namespace("orders").put(Key.of("17"), "{\"customer\":\"b\"}");
    client.definitions().apply(DEFINITIONS);
    awaitOutput("kv get invoices 17", "Ada");

    fillAll();
    assertEquals(
        ErrorCode.OVERLOADED,
        assertThrows(NotWrittenException.class, () -> plain.increment(Key.of("n"), 1, BRIEFLY))
            .code());
    HttpResponse<String> put = http("PUT");
    assertEquals(429, put.statusCode());
    assertTrue(put.body().contains("the disk is nearly full or failing on server-"), put.body());
    assertEquals(204, http("DELETE").statusCode());
    client.namespace("buyers").delete(Key.of("b"));
    String visit = "{\"user\":\"ada\",\"id\":\"first-visit\",\"time\":%d}";
    client.signals().send("visits", List.of(visit.formatted(System.currentTimeMillis())));
    client.definitions().apply(MIRROR);
    CompletableFuture<CommandResult> imported =
        Background.supply(
            () ->
                CommandResult.run(
                    arguments("import --namespace plain"),
                    "{\"key\":\"imported\",\"value\":\"late\"}\n"));
    patiently()
        .during(OUTAGE)
        .untilAsserted(
            () -> {
              run("kv get invoices 17 --consistency linearizable").expect(0, "Ada");
              run("admin status").expect(1, "no replica has disk space for more data");
              assertFalse(imported.isDone());
            });

    freeDisks();
    awaitOutput("kv get invoices 17", "{\"name\":null}");
    awaitOutput("signals query seen ada", "first-visit");
    awaitOutput("kv get copy-orders 17", "customer");
    imported.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).expect(0, "waiting: shard");
    awaitOutput("kv get plain imported", "late");
    patiently().untilAsserted(() -> assertEquals(List.of(), problems()));
  }

  @Test
  @Order(3)
  void withoutTheControlPlaneAFastWriterIsRefusedBeforeAnyReplicaHalts() throws Exception {
    cluster.processes().process("control-plane-1").kill();
    Set<Key> written = ConcurrentHashMap.newKeySet();
    // A write is indeterminate if an attempt had no response, even if a later one was refused.
    Set<Key> indeterminate = ConcurrentHashMap.newKeySet();
    AtomicReference<RuntimeException> refusal = new AtomicReference<>();
    Random random = new Random(1);
    try (StreamedWriter writer = plain.writer(WriterOptions.defaults())) {
      for (int i = 0; i < 3_000 && refusal.get() == null; i++) {
        byte[] value = new byte[100_000];
        random.nextBytes(value);
        Key key = Key.of("large", Integer.toString(i));
        writer.put(
            key,
            value,
            OperationOptions.defaults(),
            (result, failure) -> {
              if (failure == null) {
                written.add(key);
              } else if (failure instanceof IndeterminateException) {
                indeterminate.add(key);
              } else if (failure.getMessage().contains("nearly full")) {
                refusal.set(failure);
              }
            });
      }
    }
    assertTrue(refusal.get() instanceof NotWrittenException, String.valueOf(refusal.get()));
    assertTrue(written.size() > 300, written.size() + " records of 100 kB were written");
    cluster.processes().start("control-plane-1");
    cluster.processes().awaitReady(TIMEOUT);
    patiently()
        .untilAsserted(
            () ->
                assertFalse(
                    run("admin shards").expect(0, "caught-up").output().contains("halted")));
    Set<Key> stored = new HashSet<>();
    try (var records = plain.scan(Scan.of("large"), LATEST)) {
      records.forEachRemaining(record -> stored.add(record.key()));
    }
    stored.removeAll(indeterminate);
    assertEquals(written, stored);
  }

  private static void fillAll() throws IOException {
    for (SmallDisk disk : disks) {
      disk.fillTo(95);
    }
    patiently().untilAsserted(() -> run("admin status").expect(1, "fail for 2 shards"));
  }

  private static HttpResponse<String> http(String method) throws Exception {
    URI record =
        URI.create(cluster.processes().httpUrl("dispatcher-1") + "/v1/namespaces/plain/records/k1");
    var body = HttpRequest.BodyPublishers.ofString(method.equals("PUT") ? "v" : "");
    return HttpClient.newHttpClient()
        .send(
            HttpRequest.newBuilder(record).method(method, body).build(),
            HttpResponse.BodyHandlers.ofString());
  }

  private static ConditionFactory patiently() {
    return await().atMost(TIMEOUT).pollInterval(Duration.ofSeconds(1));
  }

  /** The risks and faults, except for Kafka's disk: that is the machine's, which may be full. */
  private static List<String> problems() {
    CommandResult status = run("admin status");
    assertTrue(status.out().startsWith("the cluster is "), status::toString);
    return status
        .out()
        .lines()
        .filter(line -> line.matches("(risk|fault): (?!the disk of Kafka broker).*"))
        .toList();
  }

  private static void awaitOutput(String command, String text) {
    patiently().untilAsserted(() -> run(command).expect(0, text));
  }

  private static CommandResult run(String command) {
    return CommandResult.run(arguments(command), "");
  }

  private static List<String> arguments(String command) {
    return List.of(
        (command + " --endpoint " + cluster.processes().address("dispatcher-1")).split(" "));
  }
}
