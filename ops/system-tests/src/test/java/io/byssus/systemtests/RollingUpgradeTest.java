package io.byssus.systemtests;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.Key;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import io.byssus.cluster.ProcessesConfig;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.systemtests.backup.ClusterOperator;
import io.byssus.testkit.TestJvm;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** From earlier releases to this one, process by process, while clients write. */
@Tag("slow")
final class RollingUpgradeTest {
  private static final String PRESENT = TestJvm.classPath();
  private static final Duration LIMIT = Duration.ofSeconds(120);
  private static final int COUNTERS = 8;

  /** One node of each role, as on one host. */
  private static final List<String> DOWNGRADED =
      List.of("control-plane-2", "server-1", "dispatcher-1");

  private static final Duration BACKUP_PERIOD = Duration.ofSeconds(1);

  /** The settings that a role gets together with the new release; earlier ones reject them. */
  private final Map<NodeRole, Map<String, Object>> newSettings = new EnumMap<>(NodeRole.class);

  /** Writers that never pause take most of two cores from the processes that restart. */
  private Duration writePause = Duration.ofMillis(50);

  /**
   * Whether the first pass restarts one node at a time, as the manual does. Otherwise, it restarts
   * one node of each role at once in a cluster with two servers, which also mixes the releases in
   * every role.
   */
  private boolean oneAtATime;

  /** The nodes that have a process of their own after their upgrade. This server loses its disk. */
  private Predicate<String> ownProcess = "server-1"::equals;

  /** A step of a test around the end of the upgrade. */
  private interface Step {
    void run(TestCluster cluster, ClusterOperator operator) throws Exception;
  }

  @Test
  void nothingIsLostAndThereIsAWayBackUntilTheUpgradeFromRelease1IsFinished() throws Exception {
    Step none = (cluster, operator) -> {};
    run("d1b5257", Formats.FIRST, config -> config, none, none, none);
  }

  @Test
  void backupsAndTrimmingBeginOnlyWhenTheUpgradeFromRelease2IsFinished() throws Exception {
    run(
        "262c6f7",
        2,
        config -> config,
        (cluster, operator) -> configureStore(cluster),
        RollingUpgradeTest::assertNothingIsStoredOrTrimmed,
        RollingUpgradeTest::assertAServerRecoversFromTheStore);
  }

  @Test
  void backupsAndTrimmingContinueDuringAnUpgradeFromRelease3(@TempDir Path store) throws Exception {
    runWithBackups("7d6f1294", 3, store, (cluster, operator) -> {});
  }

  @Test
  void backupsAndIdempotencyKeysContinueDuringAnUpgradeFromRelease4(@TempDir Path store)
      throws Exception {
    runWithBackups("67ff5257", 4, store, (cluster, operator) -> assertIncrementCountsOnce(cluster));
  }

  @Test
  void backupsAndIdempotencyKeysContinueDuringAnUpgradeFromRelease5(@TempDir Path store)
      throws Exception {
    runWithBackups("e542dc98", 5, store, (cluster, operator) -> assertIncrementCountsOnce(cluster));
  }

  @Test
  @Tag("faults")
  void everyUpgradeAlsoHoldsUnderWritersThatNeverPause(
      @TempDir Path third, @TempDir Path fourth, @TempDir Path fifth) throws Exception {
    writePause = Duration.ZERO;
    ownProcess = node -> true;
    oneAtATime = true;
    nothingIsLostAndThereIsAWayBackUntilTheUpgradeFromRelease1IsFinished();
    backupsAndTrimmingContinueDuringAnUpgradeFromRelease3(third);
    backupsAndIdempotencyKeysContinueDuringAnUpgradeFromRelease4(fourth);
    backupsAndIdempotencyKeysContinueDuringAnUpgradeFromRelease5(fifth);
    backupsAndTrimmingBeginOnlyWhenTheUpgradeFromRelease2IsFinished();
  }

  /** Runs {@code check} under the release, and before and after the upgrade is finished. */
  private void runWithBackups(String release, int format, Path store, Step check) throws Exception {
    oneAtATime = true;
    ownProcess = ownProcess.or(DOWNGRADED::contains);
    Step healthy =
        (cluster, operator) -> {
          operator.awaitHealthyBackups();
          check.run(cluster, operator);
        };
    run(
        release,
        format,
        config ->
            config
                .withHttp()
                .withStore(Map.of("url", store.toUri().toString()))
                .withBackups(BACKUP_PERIOD.multipliedBy(5), BACKUP_PERIOD),
        healthy,
        (cluster, operator) -> {
          assertAServerRecoversFromTheStore(cluster, operator);
          check.run(cluster, operator);
        },
        healthy);
  }

  /** Every call sends the same increment with the same idempotency key. */
  private static void assertIncrementCountsOnce(TestCluster cluster) throws Exception {
    String url = cluster.processes().httpUrl("dispatcher-1");
    HttpRequest increment =
        HttpRequest.newBuilder(URI.create(url + "/v1/namespaces/counted/records/once?increment=5"))
            .header("Idempotency-Key", "once")
            .timeout(LIMIT)
            .POST(HttpRequest.BodyPublishers.noBody())
            .build();
    HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    assertEquals("5", http.send(increment, HttpResponse.BodyHandlers.ofString()).body().strip());
  }

  private static void assertAServerRecoversFromTheStore(
      TestCluster cluster, ClusterOperator operator) throws Exception {
    operator.awaitTrimmed();
    operator.awaitHealthyBackups();
    operator.loseDisk("server-1");
    operator.startEmbedded("server-1");
    operator.awaitSettled();
  }

  private void configureStore(TestCluster cluster) throws IOException {
    Path root = Files.createDirectory(cluster.directory().resolve("store"));
    Map<String, String> store = Map.of("url", root.toUri().toString());
    String period = BACKUP_PERIOD.toSeconds() + "s";
    newSettings.put(NodeRole.SERVER, Map.of("store", store));
    newSettings.put(
        NodeRole.CONTROL_PLANE,
        Map.of("store", store, "backup-every", period, "log-history", period));
  }

  private static void assertNothingIsStoredOrTrimmed(
      TestCluster cluster, ClusterOperator operator) {
    operator.awaitFinding("upgrade-not-finished", "finish-upgrade");
    try (ByssusClient client = cluster.client().build()) {
      ByssusClientException refused =
          assertThrows(ByssusClientException.class, () -> client.backups().create());
      assertEquals(ErrorCode.FORMAT_NOT_RAISED, refused.code(), refused.getMessage());
    }
    Awaitility.await("nothing is stored or trimmed")
        .during(BACKUP_PERIOD.multipliedBy(10))
        .atMost(LIMIT)
        .untilAsserted(
            () -> {
              assertArrayEquals(
                  new String[0], cluster.directory().resolve("store").toFile().list());
              assertEquals(Collections.nCopies(cluster.shards(), 0L), operator.logStarts());
            });
  }

  /**
   * Upgrades a release's cluster, partly downgrades it, upgrades it again and finishes the upgrade.
   *
   * @param format the release's cluster format
   * @param settings adds settings that the release supports
   * @param prepare runs before the first process is upgraded
   * @param unfinished runs when every process is upgraded for the second time
   * @param finished runs after the upgrade is finished
   */
  private void run(
      String release,
      int format,
      UnaryOperator<ProcessesConfig> settings,
      Step prepare,
      Step unfinished,
      Step finished)
      throws Exception {
    String released = ReleasedBuild.classPath(release);
    TestCluster.with(
        "upgrade",
        8,
        config ->
            settings.apply(
                config
                    .withNodes(3, oneAtATime ? 3 : 2, 2)
                    .withEmbedded(NodeRole.KAFKA)
                    .withClassPath(released)),
        cluster -> {
          cluster.createNamespace("counted");
          cluster.createNamespace("deleted");
          List<CountingWriter> counters = new ArrayList<>();
          AtomicBoolean stop = new AtomicBoolean();
          try (ByssusClient client =
                  cluster.client().writeDeadline(LIMIT).adminDeadline(LIMIT).build();
              ClusterOperator operator = new ClusterOperator(cluster)) {
            for (int i = 0; i < 200; i++) {
              client.namespace("counted").put(Key.of("in-every-shard-" + i), "value");
            }
            int deleted = client.admin().describeNamespace("deleted").id();
            client.admin().deleteNamespace("deleted");
            for (int i = 0; i < COUNTERS; i++) {
              counters.add(
                  CountingWriter.single(
                      client.namespace("counted"), "counter-" + i, writePause, stop));
            }
            counters.add(CountingWriter.streamed(client.namespace("counted"), writePause, stop));
            counters.forEach(Thread::start);
            try {
              prepare.run(cluster, operator);
              upgrade(cluster, released, client, format);
              unfinished.run(cluster, operator);
              finish(cluster.processes(), released, client, deleted);
              finished.run(cluster, operator);
            } finally {
              stop.set(true);
            }
            for (CountingWriter counter : counters) {
              counter.check(LIMIT);
            }
          }
          Replicas.assertEqual(cluster);
        });
  }

  private void upgrade(TestCluster cluster, String released, ByssusClient client, int format)
      throws Exception {
    ClusterProcesses processes = cluster.processes();
    Map<String, List<String>> steps =
        Stream.of(NodeRole.SERVER, NodeRole.CONTROL_PLANE, NodeRole.DISPATCHER)
            .flatMap(role -> processes.nodes(role).stream())
            .collect(
                Collectors.groupingBy(
                    node -> oneAtATime ? node : node.substring(node.lastIndexOf('-')),
                    LinkedHashMap::new,
                    Collectors.toList()));
    for (List<String> nodes : steps.values()) {
      restart(processes, nodes, PRESENT);
    }
    restart(processes, DOWNGRADED, released);
    // A dispatcher of the old release does not know the call.
    try (ByssusClient upgraded = cluster.clientOf("dispatcher-2")) {
      // A node can serve from its map on disk before its first heartbeat reports its release.
      Awaitility.await("the refusal names every process of the old release")
          .atMost(LIMIT)
          .pollDelay(Duration.ZERO)
          .untilAsserted(() -> assertFinishIsRefused(upgraded, DOWNGRADED));
    }
    assertEquals(format, client.admin().describeCluster().format());

    restart(processes, DOWNGRADED, PRESENT);
  }

  private static void assertFinishIsRefused(ByssusClient client, List<String> old) {
    ByssusClientException early =
        assertThrows(ByssusClientException.class, () -> client.admin().finishUpgrade());
    assertEquals(ErrorCode.FORMAT_NOT_RAISED, early.code(), early.getMessage());
    old.forEach(node -> assertTrue(early.getMessage().contains(node), early.getMessage()));
  }

  private void finish(
      ClusterProcesses processes, String released, ByssusClient client, int deletedNamespace)
      throws Exception {
    Awaitility.await("every process is of the new release")
        .atMost(LIMIT)
        .ignoreExceptionsMatching(
            e -> e instanceof ByssusClientException c && c.code() == ErrorCode.FORMAT_NOT_RAISED)
        .until(() -> client.admin().finishUpgrade() == Formats.HIGHEST);
    assertEquals("deleted", client.admin().undeleteNamespace(deletedNamespace).name());

    stop(processes, "dispatcher-2");
    processes.runFrom("dispatcher-2", released);
    processes.setEmbedded("dispatcher-2", false);
    processes.start("dispatcher-2");
    Awaitility.await("a process of the old release is refused")
        .atMost(LIMIT)
        .until(() -> processes.process("dispatcher-2").logTail(50).contains("upgrade it"));
    restart(processes, List.of("dispatcher-2"), PRESENT);
  }

  private void restart(ClusterProcesses processes, List<String> nodes, String classPath)
      throws Exception {
    for (String node : nodes) {
      stop(processes, node);
      processes.runFrom(node, classPath);
      processes.setEmbedded(node, classPath.equals(PRESENT) && !ownProcess.test(node));
      for (NodeRole role : newSettings.keySet()) {
        if (processes.nodes(role).contains(node)) {
          processes.configure(node, classPath.equals(PRESENT) ? newSettings.get(role) : Map.of());
        }
      }
      processes.start(node);
    }
    processes.awaitServing(nodes, LIMIT);
  }

  private static void stop(ClusterProcesses processes, String node) {
    assertTrue(processes.stop(node, Duration.ofSeconds(30)), node + " ends by itself");
  }
}
