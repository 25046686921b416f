package io.byssus.systemtests.replace;

import static io.byssus.systemtests.faults.Victim.DISPATCHER;
import static io.byssus.systemtests.faults.Victim.KAFKA;
import static io.byssus.systemtests.faults.Victim.LEADER;
import static io.byssus.systemtests.faults.Victim.REPLAYER;
import static io.byssus.systemtests.faults.Victim.SERVER;
import static io.byssus.systemtests.faults.Victim.STORE;
import static io.byssus.systemtests.replace.RepeatedLoads.NAMESPACE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.Uninterruptibles;
import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.admin.ReplicaDescription;
import io.byssus.client.admin.ShardDescription;
import io.byssus.client.operations.OperationState;
import io.byssus.cluster.NodeRole;
import io.byssus.cluster.ProcessesConfig;
import io.byssus.snapshots.LoadStore;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.StoreConfig;
import io.byssus.systemtests.FaultSuite;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.backup.ClusterOperator;
import io.byssus.systemtests.faults.RandomKills;
import io.byssus.systemtests.faults.Strike;
import io.byssus.systemtests.faults.Victim;
import io.byssus.testkit.S3Process;
import io.byssus.testkit.Seed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every read sees one whole table and every load succeeds, while shards move, the store fails, and
 * processes are killed in each phase of a load from files. {@code -Dseed=N} replays the plan of
 * kills and moves, but not the timing of the processes.
 */
@ExtendWith(FaultSuite.class)
@Timeout(3_600)
final class FileLoadsSurviveTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(4);
  private static final int SHARDS = 4;

  private enum Phase {
    UPLOAD,
    BUILD,
    MARK,
    SWITCH
  }

  @TempDir private Path folder;

  private final Seed seed = Seed.of("FileLoadsSurviveTest");
  private final Map<String, Integer> kills = new TreeMap<>();
  private final List<CompletableFuture<Void>> loops = new ArrayList<>();
  private final AtomicInteger moves = new AtomicInteger();
  private volatile boolean ended;
  private TestCluster cluster;
  private ByssusClient client;
  private Generations generations;
  private RepeatedLoads loads;
  private Strike storeOutage;

  @Test
  @Tag("slow")
  void readersSeeOneTableAfterAKillInEachPhase() throws Exception {
    Path store = Files.createDirectories(folder.resolve("store"));
    Path away = folder.resolve("away");
    storeOutage =
        choice -> {
          Files.move(store, away);
          return new Strike.Outage("the store", () -> Files.move(away, store));
        };
    String url = store.toUri().toString();
    run(
        2_000,
        config ->
            config
                .withNodes(1, 3, 1)
                .withEmbedded(NodeRole.DISPATCHER)
                .withStore(Map.of("url", url)),
        StoreConfig.of(url),
        List.of(Map.of(STORE, 1), Map.of(SERVER, 1), Map.of(SERVER, 1), Map.of(LEADER, 1)));
  }

  @Test
  @Tag("faults")
  void readersSeeOneTableWhateverIsKilled() throws Exception {
    try (S3Process s3 = S3Process.start(folder)) {
      storeOutage =
          choice -> {
            s3.stop();
            return new Strike.Outage("the store", s3::restart);
          };
      Map<String, String> store =
          Map.of(
              "url", s3.createBucket("loads"),
              "endpoint", s3.endpoint(),
              "region", S3Process.REGION,
              "credentials-file", s3.credentialsFile().toString());
      Map<Victim, Integer> each =
          Map.of(SERVER, 3, LEADER, 1, DISPATCHER, 1, KAFKA, 1, REPLAYER, 1, STORE, 1);
      run(
          20_000,
          config ->
              config
                  .withNodes(3, 3, 2)
                  .withReplayers(1)
                  .withStore(store)
                  .withProperty(NodeRole.CONTROL_PLANE, "aws.disableEc2Metadata", "true")
                  .withProperty(NodeRole.SERVER, "aws.disableEc2Metadata", "true"),
          new StoreConfig(
              store.get("url"),
              Optional.of(s3.endpoint()),
              Optional.of(S3Process.REGION),
              Optional.of(s3.credentialsFile()),
              Long.MAX_VALUE),
          List.of(each, each, each, each));
    }
    FaultSuite.ran(seed.value(), kills, loads.records.get(), 0);
    assertTrue(loads.records.get() >= 100_000, "only " + loads.records + " records were loaded");
  }

  /**
   * @param victims the kills of each {@link Phase}
   */
  private void run(
      int rows,
      UnaryOperator<ProcessesConfig> shape,
      StoreConfig store,
      List<Map<Victim, Integer>> victims)
      throws Exception {
    generations = new Generations(rows);
    TestCluster.with(
        "file-loads",
        SHARDS,
        config ->
            shape
                .apply(config)
                .withBackups(Duration.ofSeconds(5), Duration.ofSeconds(5))
                .withSetting(NodeRole.CONTROL_PLANE, "lease", "3s"),
        started -> {
          cluster = started;
          try (ByssusClient opened = cluster.client().adminDeadline(TIMEOUT).build();
              ByssusClient direct = cluster.client().directReads(true).build();
              ObjectStore objects = store.open()) {
            client = opened;
            loads = new RepeatedLoads(client, generations);
            client.admin().createNamespace(NAMESPACE);
            loads.next();
            disturb(direct, victims);
            assertConsistent(objects);

            loads.nextWithoutOnePart();
            generations.read(client.namespace(NAMESPACE));
            assertFalse(generations.wrong.isEmpty(), "the planted fault was not found");
          }
        });
  }

  private void disturb(ByssusClient direct, List<Map<Victim, Integer>> victims) throws Exception {
    RandomGenerator random = seed.part(Phase.values().length).random();
    try {
      repeat(loads::next, Duration.ZERO);
      repeat(() -> move(random), Duration.ofSeconds(4));
      for (ByssusClient reader : List.of(client, direct)) {
        repeat(() -> generations.read(reader.namespace(NAMESPACE)), Duration.ofMillis(300));
      }
      for (Phase phase : Phase.values()) {
        Map<Victim, Integer> planned = victims.get(phase.ordinal());
        Map<Victim, Strike> strikes = new EnumMap<>(Victim.class);
        planned
            .keySet()
            .forEach(victim -> strikes.put(victim, choice -> strike(phase, victim, choice)));
        RandomKills.of(planned, strikes, seed.part(phase.ordinal()))
            .run(cluster, () -> "table " + loads.served + ", in the phase " + phase);
      }
    } finally {
      ended = true;
      CompletableFuture.allOf(loops.toArray(CompletableFuture[]::new)).join();
      System.out.printf(
          "FileLoadsSurviveTest: seed %d, %d tables, %s records, %s moves, %s checked and %s failed"
              + " reads, kills %s%n",
          seed.value(),
          loads.served,
          loads.records,
          moves,
          generations.reads,
          generations.failedReads,
          kills);
    }
  }

  private void repeat(Runnable step, Duration pause) {
    Runnable loop =
        () -> {
          while (!ended) {
            step.run();
            Uninterruptibles.sleepUninterruptibly(pause);
          }
        };
    loops.add(CompletableFuture.runAsync(loop, task -> new Thread(task).start()));
  }

  private Strike.Outage strike(Phase phase, Victim victim, int choice) throws Exception {
    await()
        .pollInterval(Duration.ofMillis(20))
        .failFast(() -> loops.stream().anyMatch(CompletableFuture::isDone))
        .until(() -> isIn(phase));
    kills.merge(victim + " during a load's " + phase, 1, Integer::sum);
    return victim == STORE ? storeOutage.strike(choice) : RandomKills.kill(cluster, victim, choice);
  }

  /** The rules version of a staging namespace rises with its seal, and with its switch. */
  private boolean isIn(Phase phase) {
    int id = loads.stagingId;
    if (phase == Phase.UPLOAD || !loads.uploaded) {
      return phase == Phase.UPLOAD && !loads.uploaded;
    }
    return client.admin().listNamespaces().stream()
        .filter(each -> each.id() == id)
        .anyMatch(each -> Math.min(each.rulesVersion(), Phase.SWITCH.ordinal()) == phase.ordinal());
  }

  private void move(RandomGenerator random) {
    try {
      ShardDescription shard = client.admin().listShards().get(random.nextInt(SHARDS));
      List<String> holders = shard.replicas().stream().map(ReplicaDescription::nodeId).toList();
      List<String> others = new ArrayList<>(cluster.processes().nodes(NodeRole.SERVER));
      others.removeAll(holders);
      if (!others.isEmpty()) {
        String from = holders.get(random.nextInt(holders.size()));
        long id = client.admin().moveShard(shard.shard(), from, others.get(0)).id();
        if (client.operations().await(id, now -> {}).state() == OperationState.SUCCEEDED) {
          moves.incrementAndGet();
        }
      }
    } catch (ByssusClientException e) {
      System.out.println("A move was refused: " + e.getMessage());
    }
  }

  private void assertConsistent(ObjectStore store) throws Exception {
    assertEquals(Set.of(), generations.wrong);
    assertTrue(moves.get() > 0, "no shard has moved");
    try (ClusterOperator operator = new ClusterOperator(cluster)) {
      operator.awaitSettled();
      operator.awaitSuccess(client.pools().compare());
    }
    client.admin().listShards().forEach(shard -> assertEquals(List.of(), shard.differing()));
    assertEquals(Optional.of(loads.served), generations.read(client.namespace(NAMESPACE)));
    String clusterId = client.admin().describeCluster().id();
    await()
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> LoadStore.ids(store, clusterId), Set::isEmpty);
    assertEquals(Set.of(), generations.wrong);
  }

  private static ConditionFactory await() {
    return Awaitility.await().atMost(TIMEOUT);
  }
}
