package io.byssus.systemtests.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.ReadOptions;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.Session;
import io.byssus.client.admin.ReplicaDescription;
import io.byssus.client.admin.ReplicaState;
import io.byssus.client.admin.ShardDescription;
import io.byssus.client.backups.BackupStatus;
import io.byssus.client.operations.OperationDescription;
import io.byssus.client.operations.OperationState;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import io.byssus.cluster.ProcessesConfig;
import io.byssus.runtime.Await;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.Topics;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** What an operator does to a cluster with an object store, and observes in it. */
public final class ClusterOperator implements AutoCloseable {
  /** The limit of every wait. */
  static final Duration TIMEOUT = Duration.ofMinutes(2);

  private static final String STORE = "store";

  private final TestCluster cluster;
  private final ClusterProcesses processes;
  private final ByssusClient client;

  /** Connects to a cluster. */
  public ClusterOperator(TestCluster cluster) {
    this.cluster = cluster;
    this.processes = cluster.processes();
    this.client = cluster.client().adminDeadline(TIMEOUT).build();
  }

  /** Adds a directory store, and shortens the heartbeats that carry snapshot tasks. */
  static ProcessesConfig withDirectoryStore(ProcessesConfig config) {
    try {
      return withShortLease(config.withStore(config.directory().resolve(STORE)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static ProcessesConfig withShortLease(ProcessesConfig config) {
    return config.withSetting(NodeRole.CONTROL_PLANE, "lease", "2s");
  }

  /** Sets the backup period, and keeps both backups and the log for a time. */
  static ProcessesConfig withSchedule(ProcessesConfig config, Duration every, Duration keep) {
    return config
        .withBackups(every, keep)
        .withSetting(NodeRole.CONTROL_PLANE, "backup-keep", keep.toSeconds() + "s");
  }

  static ConditionFactory await(String condition) {
    return Awaitility.await(condition).atMost(TIMEOUT);
  }

  public ByssusClient client() {
    return client;
  }

  /** The root of {@link #withDirectoryStore}. */
  Path store() {
    return cluster.directory().resolve(STORE);
  }

  Path data(String node) {
    return cluster.directory().resolve(node).resolve("data");
  }

  /** The directory of a server's checkpoints and downloads. */
  Path work(String server) {
    return data(server).resolve("shards").resolve("work");
  }

  public void kill(String node) {
    processes.process(node).kill();
  }

  /** Kills a node and empties its data directory. */
  public void loseDisk(String node) throws IOException {
    processes.destroy(node);
  }

  /** Starts nodes, and waits until they serve. */
  public void start(String... nodes) throws IOException, InterruptedException {
    for (String node : nodes) {
      processes.start(node);
    }
    for (String node : nodes) {
      processes.awaitServing(node, TIMEOUT);
    }
  }

  /** Like {@link #start}, but in this JVM, for nodes that the test does not kill again. */
  public void startEmbedded(String... nodes) throws IOException, InterruptedException {
    for (String node : nodes) {
      processes.setEmbedded(node, true);
    }
    start(nodes);
  }

  /** Counts the occurrences of a text in a node's log, over all its starts. */
  long logged(String node, String text) throws IOException {
    String log = Files.readString(processes.process(node).log(), StandardCharsets.ISO_8859_1);
    return Pattern.compile(text, Pattern.LITERAL).matcher(log).results().count();
  }

  /** The number of snapshots that a server has downloaded. */
  long downloads(String server) throws IOException {
    return logged(server, "Downloaded a snapshot");
  }

  /** Waits until no shard is moving, and every replica follows the current log at its end. */
  public void awaitSettled() throws InterruptedException {
    processes.awaitReady(TIMEOUT);
    int replicas = client.admin().describeCluster().replicationFactor();
    await("every replica is caught up")
        .until(
            () -> client.admin().listShards(),
            shards ->
                shards.stream().allMatch(s -> s.replicas().size() == replicas && isCaughtUp(s)));
  }

  private static boolean isCaughtUp(ShardDescription shard) {
    return shard.replicas().stream()
        .allMatch(
            replica ->
                replica.state() == ReplicaState.CAUGHT_UP
                    && !replica.leaving()
                    && replica
                        .applied()
                        .filter(at -> at.incarnation() == shard.incarnation())
                        .isPresent());
  }

  /** Waits until a server's replica of a shard has halted, and returns the reason. */
  String awaitHalted(int shard, String server, String reasonPattern) {
    return await("shard " + shard + " has halted on " + server)
        .until(
            () ->
                client.admin().listShards().get(shard).replicas().stream()
                    .filter(replica -> replica.nodeId().equals(server))
                    .map(ReplicaDescription::haltReason)
                    .findAny()
                    .orElseThrow(),
            reason -> reason.matches(reasonPattern));
  }

  /** Returns an operation's current state. */
  OperationDescription refresh(OperationDescription operation) {
    return client.operations().list().stream()
        .filter(each -> each.id() == operation.id())
        .findAny()
        .orElseThrow();
  }

  OperationDescription await(
      OperationDescription operation, Predicate<OperationDescription> state) {
    return await(operation.kind() + " " + operation.id())
        .until(() -> refresh(operation), state::test);
  }

  /** Waits for an operation's end, and fails if it has ended in another state. */
  OperationDescription awaitEnd(OperationDescription operation, OperationState expected) {
    OperationDescription ended = await(operation, now -> now.state() != OperationState.RUNNING);
    assertEquals(expected, ended.state(), ended::toString);
    return ended;
  }

  public OperationDescription awaitSuccess(OperationDescription operation) {
    return awaitEnd(operation, OperationState.SUCCEEDED);
  }

  /** Takes a backup that outlasts the test, and returns its number. */
  long backUp() {
    OperationDescription backup = awaitSuccess(client.backups().create(Duration.ofDays(1)));
    return Long.parseLong(backup.arguments().get("number"));
  }

  /** Waits for a finding of the backup status, and returns it. */
  public BackupStatus.Finding awaitFinding(String kind, String text) {
    Predicate<BackupStatus.Finding> wanted =
        finding -> finding.kind().equals(kind) && finding.message().contains(text);
    BackupStatus.Finding found =
        await("the backup status has a finding " + kind + " with '" + text + "'")
            .until(() -> client.backups().status().findings(), all -> all.stream().anyMatch(wanted))
            .stream()
            .filter(wanted)
            .findAny()
            .orElseThrow();
    System.out.println(found);
    return found;
  }

  /** Waits until the backup status has no finding, and verifies the newest backup deeply. */
  public void awaitHealthyBackups() {
    await("the backup status has a backup and no finding")
        .until(
            () -> client.backups().status(),
            status -> status.lastBackup().isPresent() && status.findings().isEmpty());
    awaitSuccess(client.backups().verify(0, true));
  }

  /** The offset of each shard's first record, according to Kafka. */
  public List<Long> logStarts() throws Exception {
    return offsets(OffsetSpec.earliest());
  }

  private List<Long> offsets(OffsetSpec which) throws Exception {
    try (Topics topics = new Topics(cluster.kafka())) {
      return topics.offsets(cluster.logTopic(), cluster.shards(), which);
    }
  }

  /** Waits until the log has lost all records that it holds now, except for each shard's last. */
  public void awaitTrimmed() throws Exception {
    List<Long> ends = offsets(OffsetSpec.latest());
    assertTrue(ends.stream().allMatch(end -> end > 1), "every shard needs a write: " + ends);
    await("the log is trimmed to " + ends)
        .pollInterval(Duration.ofMillis(250))
        .until(
            this::logStarts,
            starts ->
                IntStream.range(0, ends.size()).allMatch(i -> starts.get(i) >= ends.get(i) - 1));
  }

  /**
   * Checks until {@code until} that the log reaches back to {@code since} in every shard. Each
   * shard must have received a write after that time.
   */
  void assertLogKept(Instant since, Instant until) throws Exception {
    assertTrue(observeLogKept(since, until), "the period ended before the log was observed");
  }

  /** Like {@link #assertLogKept}, but returns false if the period ended before the first check. */
  boolean observeLogKept(Instant since, Instant until) throws Exception {
    List<Long> firstLater = offsets(OffsetSpec.forTimestamp(since.toEpochMilli() + 1));
    int observations = 0;
    for (List<Long> starts = logStarts(); Instant.now().isBefore(until); starts = logStarts()) {
      for (int shard = 0; shard < starts.size(); shard++) {
        assertTrue(
            starts.get(shard) < firstLater.get(shard),
            "the log starts at %s, but must hold a record before %s".formatted(starts, firstLater));
      }
      observations++;
      Await.pause(Duration.ofMillis(250));
    }
    return observations > 0;
  }

  /** All records of a namespace, by a linearizable read; a character stands for a byte. */
  Map<Key, String> records(String namespace) {
    ReadOptions options =
        ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE).withSession(new Session());
    Map<Key, String> found = new TreeMap<>();
    try (ScanAllCursor all = client.namespace(namespace).scanAll(ScanAll.defaults(), options)) {
      all.forEach(
          each -> found.put(each.key(), new String(each.value(), StandardCharsets.ISO_8859_1)));
    }
    return found;
  }

  @Override
  public void close() {
    client.close();
  }
}
