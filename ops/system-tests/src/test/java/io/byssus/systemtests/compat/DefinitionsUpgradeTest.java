package io.byssus.systemtests.compat;

import static io.byssus.systemtests.compat.ClusterSnapshot.assertSameLines;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Sets;
import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.MergeQueueClient;
import io.byssus.client.RefusedException;
import io.byssus.client.admin.Quota;
import io.byssus.client.definitions.AppliedDefinition;
import io.byssus.client.definitions.DefinitionChange;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.client.mergequeue.QueueStatus;
import io.byssus.client.operations.OperationDescription;
import io.byssus.client.operations.OperationState;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.systemtests.ReleasedBuild;
import io.byssus.systemtests.Retryable;
import io.byssus.systemtests.TestCluster;
import io.byssus.testkit.TestJvm;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * A release runs a definition of every kind and is killed. This build continues on the same data
 * directories and the same Kafka, without rebuilding anything.
 */
@Tag("slow")
@ResourceLock("change source test.shop")
final class DefinitionsUpgradeTest {
  private static final String CURRENT = TestJvm.classPath();
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String SOURCE_TABLES = "tables: [shop.*]";
  private static final Quota QUOTA = new Quota(4_321, false, 1L << 30);
  private static final List<String> NAMESPACES =
      List.of(
          "plain",
          "shop-customers",
          "shop-orders",
          "orders",
          "clicks",
          "visits",
          "chained",
          "fans",
          "fans-members");

  /**
   * Matches the records whose inputs change after the upgrade; all others must stay as they are.
   */
  private static final String CHANGED_RECORD = "\\S+ (1|10|20|40|ann|bob|counter)/.*";

  /**
   * Matches what may be new after the upgrade: the topics of probes, {@code OffsetBackup} and
   * {@code DueTimes}, the group that stores a view's freshness, and the group with which Debezium
   * reads its schema history at a restart.
   */
  private static final String NEW_IDENTITY =
      "topic \\S+\\.(offsets|due-times|probes): .*|group \\S+(-schemahistory|\\.freshness)";

  private TestCluster cluster;
  private ByssusClient client;
  private Workload workload;
  private String sourceSettings = "";

  /** Present if the release has the definitions of format 4. */
  private Optional<GraphWorkload> graph = Optional.empty();

  @Test
  void everyKindOfDefinitionContinuesAfterAnUpgradeFromRelease2() throws Exception {
    run("262c6f7", 2);
  }

  @Test
  void everyKindOfDefinitionContinuesAfterAnUpgradeFromRelease3() throws Exception {
    run("7d6f1294", 3);
  }

  @Test
  void everyKindOfDefinitionContinuesAfterAnUpgradeFromRelease4() throws Exception {
    run("67ff5257", 4);
  }

  @Test
  void definitionsContinueAfterAnUpgradeFromRelease5() throws Exception {
    // A new generation would be refused with this entry.
    sourceSettings = "\n  maskColumns: [shop.customers.dropped]";
    run("e542dc98", 5);
  }

  private void run(String release, int format) throws Exception {
    String released = ReleasedBuild.classPath(release);
    TestCluster.with(
        "definitions-upgrade",
        4,
        config -> {
          FileLinesConnector.install(config.directory().resolve("plugins"));
          return config.withNodes(1, 1, 1).withReplayers(1).withClassPath(released);
        },
        started -> {
          cluster = started;
          try (ByssusClient opened = cluster.client().adminDeadline(TIMEOUT).build();
              Workload running = new Workload(cluster, opened)) {
            client = opened;
            workload = running;
            if (format >= GraphWorkload.FORMAT) {
              graph = Optional.of(new GraphWorkload(cluster, client, workload));
            }
            runRelease(release, released);
            upgradeAndCompare(format);
          } finally {
            graph.ifPresent(GraphWorkload::close);
          }
        });
  }

  private void runRelease(String release, String released) throws Exception {
    workload.sql(
        "CREATE DATABASE shop",
        "CREATE TABLE shop.customers (id INT PRIMARY KEY, name VARCHAR(40) CHARACTER SET utf8mb4)",
        "CREATE TABLE shop.orders (id BIGINT PRIMARY KEY, customer_id INT, total DECIMAL(10,2))",
        "INSERT INTO shop.customers VALUES (1, 'Zoë'), (2, 'Max')",
        "INSERT INTO shop.orders VALUES (10, 1, 1.50), (20, 2, 20), (30, 2, NULL)");
    graph.ifPresent(GraphWorkload::createTable);
    client.definitions().apply(definitions());
    assertEquals(
        releasedKinds(release),
        client.definitions().list().stream()
            .map(DefinitionDescription::kind)
            .collect(Collectors.toSet()),
        "the workload needs a definition of every kind of the release");

    client.admin().createNamespace("plain");
    client.admin().setQuota("plain", QUOTA);
    workload.writePlainRecords();
    workload.appendLine("one");
    workload.appendLine("two");
    workload.sendEvent(1, "ann", "page");
    workload.sendEvent(2, "ann", "page");
    workload.sendEvent(3, "bob", "film");
    workload.sendEvent(4, "eve", "film");

    await(
        "the connector copies", () -> assertEquals(List.of("one", "two"), workload.copiedLines()));
    awaitRecords("shop-customers", "1/.*Zoë", "2/.*Max");
    awaitRecords("shop-orders", "10/", "20/", "30/");
    awaitRecords("orders", "10/.*Zoë", "20/.*Max", "30/.*Max");
    awaitRecords("clicks", "ann/.*/e1", "ann/.*/e2", "bob/.*/e3", "eve/.*/e4");
    awaitRecords("visits", openSession("ann", 2), openSession("bob", 1), openSession("eve", 1));
    awaitRecords("chained", openSession("ann", 2), openSession("bob", 1), openSession("eve", 1));
    awaitRecords("fans", "bob/", "eve/");
    awaitRecords("fans-members", "bob/", "eve/");
    advanceGraph();

    MergeQueueClient queue = client.mergeQueue(Workload.QUEUE);
    // A released worker exits if no replayer runs the queue yet.
    await("a replayer runs the queue", queue::status);
    workload.startWorker(released);
    await("the queue reads the branch", () -> assertFalse(queue.status().tip().isEmpty()));
    workload.enqueue(1);
    workload.awaitLanded(1, TIMEOUT);
    queue.pause("upgrade");
    workload.enqueue(2);
    awaitVerificationSince(Instant.EPOCH);
    awaitDefinitionsRunning();
  }

  private void upgradeAndCompare(int format) throws Exception {
    Set<String> identities = ClusterSnapshot.identities(cluster, client);
    Set<String> records = records();
    Set<String> metrics = ClusterSnapshot.metrics(cluster, client, format);
    QueueStatus queue = client.mergeQueue(Workload.QUEUE).status();

    ClusterProcesses processes = cluster.processes();
    for (String node : processes.nodes()) {
      processes.process(node).kill();
      processes.setEmbedded(node, true);
    }
    Instant killed = Instant.now();
    processes.startAll();
    processes.awaitReady(TIMEOUT);
    awaitDefinitionsRunning();

    assertSameLines("records", records, records());
    assertEquals(QUOTA, client.admin().quotaUsage("plain").quota());
    await("the queue is restored", () -> assertSameQueue(queue));
    if (graph.isPresent()) {
      assertDefinitionsUnchanged();
      advanceGraph();
    }
    int running = format < Formats.OLDEST_RUNNING ? Formats.HIGHEST : format;
    assertEquals(running, client.admin().describeCluster().format());
    await(
        "the upgrade finishes",
        () -> assertEquals(Formats.HIGHEST, client.admin().finishUpgrade()));
    assertDefinitionsUnchanged();

    advanceGraph();
    newInputFlows(format);
    awaitVerificationSince(killed);
    awaitDefinitionsRunning();

    // A result that is computed again gets a new version, so this also finds a replay of old input.
    Set<String> recordsNow = records();
    Set<String> identitiesNow =
        Sets.filter(
            ClusterSnapshot.identities(cluster, client),
            line -> identities.contains(line) || !line.matches(NEW_IDENTITY));
    Set<String> metricsNow = ClusterSnapshot.metrics(cluster, client, format);
    assertAll(
        () -> assertSameLines("untouched records", untouched(records), untouched(recordsNow)),
        () -> assertSameLines("identities", identities, identitiesNow),
        () -> assertSameLines("metrics", metrics, Sets.intersection(metricsNow, metrics)));

    await(
        "deleting every definition leaves nothing",
        () -> {
          DefinitionRemains.deleteUnread(client);
          assertEquals(Set.of(), DefinitionRemains.find(cluster, client));
        });
  }

  private String definitions() {
    return graph.map(GraphWorkload::definitions).orElse("")
        + workload.definitions().replace(SOURCE_TABLES, SOURCE_TABLES + sourceSettings);
  }

  private Set<String> records() {
    return Sets.union(
        ClusterSnapshot.records(client, NAMESPACES),
        graph.map(GraphWorkload::records).orElse(Set.of()));
  }

  private void assertDefinitionsUnchanged() {
    for (AppliedDefinition applied : client.definitions().apply(definitions())) {
      assertEquals(DefinitionChange.UNCHANGED, applied.change(), applied.definition().kind());
    }
  }

  private void advanceGraph() {
    if (graph.isPresent()) {
      // A webhook sends only the changes after it begins to serve.
      awaitDefinitionsRunning();
      await("the graph has its earlier results", graph.get()::assertResults);
      graph.get().advance();
      await("the graph follows its inputs", graph.get()::assertResults);
    }
  }

  private void newInputFlows(int format) throws Exception {
    workload.sql(
        "UPDATE shop.customers SET name = 'Renée' WHERE id = 1",
        "DELETE FROM shop.orders WHERE id = 20",
        "INSERT INTO shop.orders VALUES (40, 2, 7)");
    workload.appendLine("three");
    // Only the release's state identifies the first of these as a duplicate.
    workload.sendEvent(2, "ann", "page");
    workload.sendEvent(5, "ann", "film");
    workload.sendEvent(6, "bob", "logout");
    client.mergeQueue(Workload.QUEUE).resume();

    // The release's worker lands the change that was waiting; this build's worker lands the next.
    workload.awaitLanded(2, TIMEOUT);
    workload.startWorker(CURRENT);
    workload.enqueue(3);
    workload.awaitLanded(3, TIMEOUT);

    assertEquals(42, client.namespace("plain").increment(Key.of("counter"), 1).sum().orElseThrow());
    awaitRecords("shop-customers", "1/.*Renée", "2/.*Max");
    awaitRecords("shop-orders", "10/", "30/", "40/");
    awaitRecords("orders", "10/.*Renée", "30/.*Max", "40/.*Max");
    awaitRecords("clicks", "ann/.*/e2", "ann/.*/e5", "bob/.*/e3", "bob/.*/e6", "eve/.*/e4");
    awaitRecords("visits", openSession("ann", 3), openSession("bob", 2), openSession("eve", 1));
    awaitRecords("chained", openSession("ann", 3), openSession("bob", 2), openSession("eve", 1));
    await(
        "a rebuild of the definition that reads a signal is recommended only below format 4",
        () -> {
          String chained = client.definitions().get("Session", "chained").toString();
          assertEquals(
              format < 4, chained.contains("started before the cluster had format 4"), chained);
        });
    awaitRecords("fans", "ann/", "bob/", "eve/");
    awaitRecords("fans-members", "ann/", "eve/");
    await("the connector continues", () -> assertTrue(workload.copiedLines().contains("three")));
    assertEquals(List.of("one", "two", "three"), workload.copiedLines());
  }

  /** Only {@code ReleasedDataIT} has a KafkaSource. */
  private static Set<String> releasedKinds(String release) {
    String kinds =
        "ChangeSource Connector MergeQueue Segment Session Signal Sink Verification View";
    boolean early = Set.of("262c6f7", "7d6f1294").contains(release);
    return Set.of((early ? kinds : kinds + " Aggregate").split(" "));
  }

  private static String openSession(String user, int events) {
    return user + "/.*\"open\":true,\"count\":" + events + "\\b";
  }

  /** Waits until a namespace has exactly one record for each pattern, in the order of the keys. */
  private void awaitRecords(String namespace, String... patterns) {
    await(
        namespace + " holds " + List.of(patterns),
        () -> {
          List<String> found = List.copyOf(ClusterSnapshot.records(client, List.of(namespace)));
          assertEquals(patterns.length, found.size(), found::toString);
          for (int i = 0; i < patterns.length; i++) {
            assertTrue(found.get(i).matches(namespace + " " + patterns[i] + ".*"), found::toString);
          }
        });
  }

  private void awaitDefinitionsRunning() {
    await(
        "every definition serves without an error",
        () -> {
          for (DefinitionDescription listed : client.definitions().list()) {
            DefinitionDescription definition =
                client.definitions().get(listed.kind(), listed.name());
            var parts = definition.serving().map(serving -> serving.parts()).orElse(List.of());
            assertTrue(
                !parts.isEmpty()
                    && parts.stream().allMatch(part -> part.running() && part.error().isEmpty()),
                definition::toString);
          }
          // A fresh view has committed all its input, so a kill repeats none of its work.
          assertTrue(client.views().freshness("orders").get(0).asOf().isPresent(), "view is fresh");
        });
  }

  /** Waits for a run that the Verification definition started, and checks its result. */
  private void awaitVerificationSince(Instant since) {
    await(
        "a scheduled verification finds no difference",
        () -> {
          List<OperationDescription> all = client.operations().list();
          assertTrue(
              all.stream()
                  .filter(operation -> operation.arguments().containsKey("schedule"))
                  .filter(operation -> operation.started().isAfter(since))
                  .filter(operation -> operation.state() == OperationState.SUCCEEDED)
                  .map(OperationDescription::progress)
                  .anyMatch(progress -> progress.done() > 0 && progress.problems() == 0),
              all::toString);
        });
  }

  private void assertSameQueue(QueueStatus before) {
    QueueStatus now = client.mergeQueue(Workload.QUEUE).status();
    assertEquals(
        List.of(before.tip(), before.pauseReason(), waiting(before), before.ended()),
        List.of(now.tip(), now.pauseReason(), waiting(now), now.ended()));
  }

  /** Omits the reason for waiting and the states of checks, which each release derives itself. */
  private static List<String> waiting(QueueStatus queue) {
    return queue.waiting().stream()
        .map(change -> change.toString().replaceFirst(", reason=.*", ""))
        .toList();
  }

  private static Set<String> untouched(Set<String> records) {
    return Sets.filter(records, record -> !record.matches(CHANGED_RECORD));
  }

  private static void await(String what, ThrowingRunnable assertion) {
    Awaitility.await(what)
        .atMost(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(500))
        .ignoreExceptionsMatching(
            e ->
                Retryable.isTransientOrAbsent(e)
                    || e instanceof StatusRuntimeException
                    || (e instanceof RefusedException refused
                        && refused.code() == ErrorCode.FORMAT_NOT_RAISED))
        .untilAsserted(assertion);
    System.out.println(Instant.now() + " " + what);
  }
}
