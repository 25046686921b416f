package io.byssus.systemtests.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.byssus.cli.ByssusMain;
import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientBuilder;
import io.byssus.client.Condition;
import io.byssus.client.InvalidRequestException;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.NamespaceLoad;
import io.byssus.client.WriteOptions;
import io.byssus.client.WriterOptions;
import io.byssus.client.admin.ClusterSettings;
import io.byssus.client.admin.ConflictRule;
import io.byssus.client.admin.NamespaceDescription;
import io.byssus.client.admin.NamespaceSettings;
import io.byssus.client.admin.NamespaceState;
import io.byssus.client.backups.BackupDescription;
import io.byssus.client.backups.RestoreSettings;
import io.byssus.client.backups.RestoredCluster;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import io.byssus.cluster.ProcessesConfig;
import io.byssus.fakes.SingleWrites;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.systemtests.CommandResult;
import io.byssus.systemtests.ReleasedBuild;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.Topics;
import io.byssus.systemtests.backup.ClusterOperator;
import io.byssus.systemtests.restore.NamespaceHistory.Moment;
import io.byssus.testkit.RandomRuns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Restores a backup and the log after it: first beside the running original, then after the loss of
 * its control plane. Both restores add shards. The original runs release 7d6f1294.
 */
@Tag("slow")
@Tag("random")
@Timeout(1_800)
final class LogReplayTest {
  private static final int SHARDS = 3;
  private static final int WRITES = 300;
  private static final int PARTITION_KEYS = 40;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final List<String> NODES = List.of("control-plane-1", "server-1", "dispatcher-1");
  private static final List<String> COMPARED = List.of("ordered", "versioned", "counts", "changed");
  private static final JsonMapper JSON = new JsonMapper();
  private static final Key KEY = Key.of("key");

  private final Map<Key, Long> sums = new TreeMap<>();
  private TestCluster cluster;
  private RandomGenerator random;
  private List<NamespaceHistory> histories;
  private List<Moment> moments;
  private Moment inBackup;
  private int laterId;

  @Test
  void aRestoredClusterHasEveryAcknowledgedWrite() throws Exception {
    String released = ReleasedBuild.classPath("7d6f1294");
    RandomRuns.of("LogReplayTest", 1, 3)
        .run(
            seed ->
                TestCluster.with(
                    "log-replay",
                    SHARDS,
                    config ->
                        withStore(config, "store")
                            .withEmbedded(NodeRole.KAFKA)
                            .withClassPath(released)
                            // Also the time within which a load must be renewed.
                            .withSetting(NodeRole.CONTROL_PLANE, "namespace-grace", "12s"),
                    started -> {
                      cluster = started;
                      random = seed.random();
                      sums.clear();
                      run();
                    }));
  }

  private static ProcessesConfig withStore(ProcessesConfig config, String name) {
    return config
        .withNodes(1, 1, 1)
        .withSetting(NodeRole.CONTROL_PLANE, "lease", "3s")
        .withStore(Map.of("url", "file:" + config.directory().resolve(name)));
  }

  private void run() throws Exception {
    Files.createDirectory(store());
    try (ByssusClient survivor = open(cluster.client())) {
      run(survivor);
    }
  }

  private void run(ByssusClient survivor) throws Exception {
    SurvivingClient old;
    Map<String, List<String>> last;
    try (ByssusClient client = open(cluster.client());
        ClusterOperator operator = new ClusterOperator(cluster)) {
      createNamespaces(client);
      write(client);
      operator.awaitSuccess(client.backups().create());
      inBackup = moments.get(0);
      write(client);
      repeatIncrements();
      changeNamespaces(client);
      old = new SurvivingClient(survivor, "changed");
      drill();

      cluster.processes().destroy(NODES.get(0));
      write(client);
      last = export(cluster.processes());
    }
    for (String node : NODES) {
      cluster.processes().destroy(node);
    }
    for (String node : NODES) {
      cluster.processes().setEmbedded(node, true);
      cluster.processes().start(node);
    }
    cluster.processes().awaitServing(NODES.get(0), TIMEOUT);
    try (ByssusClient client = open(cluster.client())) {
      assertThrows(
          InvalidRequestException.class, () -> restoreAndCompare(client, "restored", SHARDS + 1));
      restoreAndCompare(client, "restored", 4 * SHARDS);
      assertEquals(last, export(cluster.processes()));
      old.checkAfterSplit(client);
      old.checkReusedSequences(client, cluster.processes().address(NODES.get(2)));
      assertNamespacesAreUsable(client);
      String backup =
          Awaitility.await("the backup is listed")
              .atMost(TIMEOUT)
              .until(() -> client.backups().listAll().earlier(), all -> !all.isEmpty())
              .stream()
              .max(Comparator.comparing(BackupDescription::number))
              .orElseThrow()
              .url();
      inBackup.assertRestoredBy(
          client, client.backups().restoreEarlierNamespace("ordered", backup, "copy"));
    }
  }

  private void createNamespaces(ByssusClient client) {
    histories =
        List.of(
            new NamespaceHistory(
                client,
                NamespaceSettings.of("ordered").withDefaultTtl(Duration.ofHours(2)),
                random),
            new NamespaceHistory(
                client,
                NamespaceSettings.of("versioned").withConflictRule(ConflictRule.VERSION),
                random));
    for (String name : List.of("counts", "changed", "deleted", "replaced")) {
      client.admin().createNamespace(name);
    }
  }

  /** The results of conditions depend on versions, which are positions in the old log. */
  private void write(ByssusClient client) {
    moments = histories.stream().map(history -> history.write(WRITES, PARTITION_KEYS)).toList();
    Namespace counts = client.namespace("counts");
    for (int i = 0; i < 10; i++) {
      Key key = Key.of("c" + random.nextInt(6));
      long version = counts.increment(key, 1).write().version().orElseThrow();
      WriteOptions unchanged =
          WriteOptions.defaults().withCondition(Condition.versionEquals(version));
      assertTrue(counts.increment(key, 100, unchanged).tookEffect());
      assertFalse(counts.increment(key, 10_000, unchanged).tookEffect());
      sums.merge(key, 101L, Long::sum);
    }
  }

  /** Appends every increment again, as a retry does, including those before the backup. */
  private void repeatIncrements() throws Exception {
    int repeated = 0;
    try (Topics topics = new Topics(cluster.kafka());
        Consumer<byte[], byte[]> log =
            new KafkaClients(cluster.kafka()).consumer("test", Map.of())) {
      for (int shard = 0; shard < SHARDS; shard++) {
        TopicPartition partition = new TopicPartition(TestCluster.WAL_TOPIC, shard);
        log.assign(List.of(partition));
        log.seek(partition, 0);
        long end = log.endOffsets(List.of(partition)).get(partition);
        List<byte[]> increments = new ArrayList<>();
        while (log.position(partition) < end) {
          for (ConsumerRecord<byte[], byte[]> entry : log.poll(Duration.ofMillis(100))) {
            if (SingleWrites.of(LogRecord.parseFrom(entry.value())).stream()
                .flatMap(single -> single.getWrite().getOperationsList().stream())
                .anyMatch(operation -> operation.hasIncrement())) {
              increments.add(entry.value());
            }
          }
        }
        topics.append(TestCluster.WAL_TOPIC, shard, increments);
        repeated += increments.size();
      }
    }
    assertTrue(repeated >= 60, "repeated " + repeated);
  }

  private void changeNamespaces(ByssusClient client) {
    for (int hours = 1; hours <= 3; hours++) {
      client
          .admin()
          .updateNamespace(NamespaceSettings.of("changed").withDefaultTtl(Duration.ofHours(hours)));
    }
    awaitLifetime(client, Duration.ofHours(3));
    laterId = client.admin().createNamespace("later").id();
    for (int i = 0; i < PARTITION_KEYS; i++) {
      client.namespace("later").put(Key.of("p" + i), "left out");
    }
    client.namespace("replaced").put(KEY, "before the replace");
    try (NamespaceLoad load = client.loads().start("replaced")) {
      load.writer(WriterOptions.defaults()).put(KEY, "loaded");
      load.commit();
    }
    client.namespace("deleted").put(KEY, "before the deletion");
    awaitDropped(client, client.admin().deleteNamespace("deleted").id());
  }

  private void drill() throws Exception {
    Path directory = cluster.directory().resolve("drill");
    ProcessesConfig config =
        withStore(ProcessesConfig.usual(directory, ByssusMain.class.getName()), "own-store")
            .withEmbedded(NodeRole.values());
    for (NodeRole role : List.of(NodeRole.CONTROL_PLANE, NodeRole.SERVER, NodeRole.DISPATCHER)) {
      config = config.withSetting(role, "kafka", Map.of("bootstrap", cluster.kafka()));
    }
    Files.createDirectories(directory.resolve("own-store"));
    List<Path> objects = objects();
    Map<String, List<String>> before = export(cluster.processes());
    try (ClusterProcesses drill = new ClusterProcesses(config);
        ByssusClient client =
            open(ByssusClient.builder().endpoints(drill.addresses(NodeRole.DISPATCHER)))) {
      for (String node : NODES) {
        drill.start(node);
      }
      drill.awaitServing(NODES.get(0), TIMEOUT);
      Instant started = Instant.now();
      restoreAndCompare(client, "drill", 2 * SHARDS);
      assertEquals(before, export(drill));
      // Only the origin is older than this time.
      moments
          .get(0)
          .assertRestoredBy(client, client.backups().restoreNamespace("ordered", started, "copy"));
      client.namespace("counts").put(KEY, "only in the drill");
    }
    assertEquals(objects, objects());
    assertEquals(before, export(cluster.processes()));
  }

  private void restoreAndCompare(ByssusClient client, String name, int shards) {
    RestoredCluster result =
        client
            .backups()
            .restore(
                new RestoreSettings("file:" + store(), name, 0, 1, 1, false, shards), step -> {});
    String notes = String.join("\n", result.notes());
    System.out.println(notes);
    assertTrue(result.logReplayed(), notes);
    assertEquals(shards, client.admin().describeCluster().shardCount());
    var same = new ClusterSettings(name, shards, 1, 1, 1, false);
    assertEquals(client.admin().describeCluster().id(), client.admin().initCluster(same));

    moments.forEach(moment -> moment.assertHeldBy(client.namespace(moment.namespace())));
    Map<Key, Long> found = new TreeMap<>();
    NamespaceHistory.scan(client.namespace("counts"))
        .forEach((key, record) -> found.put(key, Long.parseLong(record.valueUtf8())));
    assertEquals(sums, found);

    assertEquals("before the deletion", value(client, "deleted"));
    assertEquals("before the replace", value(client, "replaced"));
    assertEquals(
        List.of("changed", "counts", "deleted", "ordered", "replaced", "versioned"),
        client.admin().listNamespaces().stream().map(NamespaceDescription::name).sorted().toList());
    for (String expected :
        List.of(
            "left out: later (id " + laterId + ")",
            "last records: deleted (id",
            "settings in the log: changed (id")) {
      assertTrue(notes.contains(expected), notes);
    }
  }

  private void assertNamespacesAreUsable(ByssusClient client) {
    awaitDropped(client, laterId);
    assertTrue(client.admin().createNamespace("later").id() > laterId + 1);
    assertEquals(Map.of(), NamespaceHistory.scan(client.namespace("later")));
    client.namespace("deleted").put(KEY, "again");
    assertEquals("again", value(client, "deleted"));

    NamespaceSettings settings = client.admin().describeNamespace("changed").settings();
    assertEquals(Optional.of(Duration.ofHours(3)), settings.defaultTtl());
    client.admin().updateNamespace(settings.withDefaultTtl(Duration.ofHours(9)));
    awaitLifetime(client, Duration.ofHours(9));
  }

  /** Writes until the dispatcher has a namespace's new default TTL, and the shard applies it. */
  private static void awaitLifetime(ByssusClient client, Duration ttl) {
    Instant earliest = Instant.now().plus(ttl).minus(Duration.ofMinutes(30));
    Awaitility.await("a default TTL of " + ttl)
        .atMost(TIMEOUT)
        .until(
            () -> {
              client.namespace("changed").put(KEY, "value");
              return client.namespace("changed").get(KEY).orElseThrow().expires();
            },
            expires -> expires.filter(earliest::isBefore).isPresent());
  }

  private static void awaitDropped(ByssusClient client, int id) {
    Awaitility.await("namespace " + id + " is dropped")
        .atMost(TIMEOUT)
        .until(
            () ->
                client.admin().listNamespaces(true).stream()
                    .noneMatch(each -> each.id() == id && each.state() != NamespaceState.DROPPED));
  }

  /** The lines of {@code byssus export}, except for records that are about to expire. */
  private static Map<String, List<String>> export(ClusterProcesses from) throws IOException {
    Instant soon = Instant.now().plus(Duration.ofMinutes(10));
    Map<String, List<String>> all = new TreeMap<>();
    for (String name : COMPARED) {
      String command =
          "export --namespace %s --consistency linearizable --timeout 2m --endpoint %s"
              .formatted(name, from.address(NODES.get(2)));
      String exported = CommandResult.run(command).expect(0).out();
      List<String> lines = new ArrayList<>();
      for (String line : exported.lines().sorted().toList()) {
        JsonNode expires = JSON.readTree(line).get("expires");
        if (expires == null || Instant.parse(expires.asText()).isAfter(soon)) {
          lines.add(line);
        }
      }
      assertFalse(lines.isEmpty(), name);
      all.put(name, lines);
    }
    return all;
  }

  private static String value(ByssusClient client, String namespace) {
    return NamespaceHistory.scan(client.namespace(namespace)).get(KEY).valueUtf8();
  }

  private static ByssusClient open(ByssusClientBuilder client) {
    return client.adminDeadline(TIMEOUT).writeDeadline(TIMEOUT).readDeadline(TIMEOUT).build();
  }

  private Path store() {
    return cluster.directory().resolve("store");
  }

  /** The backups' files. The original itself may still collect other objects. */
  private List<Path> objects() throws IOException {
    try (Stream<Path> all = Files.walk(store(), 3)) {
      return all.sorted().toList();
    }
  }
}
