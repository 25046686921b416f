package io.byssus.simulation.loads;

import com.google.protobuf.ByteString;
import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Replacements;
import io.byssus.model.Formats;
import io.byssus.model.ShardHash;
import io.byssus.proto.log.v1.IncarnationStart;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.proto.log.v1.NamespaceRules;
import io.byssus.proto.log.v1.Operation;
import io.byssus.proto.log.v1.Write;
import io.byssus.proto.log.v1.WriterStamp;
import io.byssus.snapshots.LoadStore;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.StoreConfig;
import io.byssus.storage.NodeStorage;
import io.byssus.storage.ShardIdentity;
import io.byssus.testkit.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/** One run: two shards on two serving servers and a standby, and the scheduler. */
final class World implements AutoCloseable {
  static final String CLUSTER = "11111111-2222-4333-8444-555555555555";
  static final int SHARDS = 2;
  static final int STANDBY = 2;
  static final int KEYS = 8;
  private static final int STEPS = 2_500;
  private static final int STEP_MILLIS = 10;

  final RandomGenerator random;
  final Path directory;
  final NodeStorage node;
  final ObjectStore store;
  final boolean byVersion;

  /** Whether the store damages parts. Serving replicas then keep their disks. */
  final boolean rots;

  final List<ShardLog> logs = new ArrayList<>();
  final List<ModelReplica> replicas = new ArrayList<>();
  final Leader leader;
  final Loaders loaders = new Loaders(this);
  final Backups backups = new Backups(this);
  int now = 1;

  private final Set<Rule> off;
  private final Map<String, Integer> counts;
  private final double slow;
  private final List<Delayed> inFlight = new ArrayList<>();

  interface Action {
    void run() throws IOException;
  }

  private record Delayed(int due, Action action) {}

  World(Seed seed, Set<Rule> off, Path directory, NodeStorage node, Map<String, Integer> counts)
      throws IOException {
    this.random = seed.random();
    this.off = off;
    this.directory = directory;
    this.node = node;
    this.counts = counts;
    this.byVersion = chance(0.5);
    this.rots = chance(0.3);
    this.slow = chance(0.3) ? 0.9 : 0.03;
    this.store = StoreConfig.of("file:" + Files.createDirectory(directory.resolve("store"))).open();
    this.leader = new Leader(this);
  }

  void run() throws IOException {
    List<Action> processes = new ArrayList<>();
    for (int shard = 0; shard < SHARDS; shard++) {
      logs.add(new ShardLog(this, shard));
      var start = IncarnationStart.newBuilder().setClusterId(CLUSTER).setIncarnation(1);
      logs.get(shard).append(stamped(LogRecord.newBuilder().setIncarnationStart(start)));
      for (int server = 0; server <= STANDBY; server++) {
        ModelReplica replica = new ModelReplica(this, server, shard);
        replicas.add(replica);
        processes.addAll(List.<Action>of(replica::replay, replica::build));
      }
    }
    processes.addAll(List.<Action>of(loaders::upload, loaders::upload, leader::lead, this::write));
    processes.addAll(List.<Action>of(leader::collect, backups::backUp, backups::restoreToNow));
    for (; !isCalm() || !isSettled(); now++) {
      Invariant.EVERYTHING_ENDS.require(now < 3 * STEPS, "the run does not settle");
      List<Delayed> due = inFlight.stream().filter(each -> each.due <= now).toList();
      inFlight.removeAll(due);
      for (Delayed each : due) {
        each.action.run();
      }
      if (!isCalm() && chance(0.015)) {
        fault();
      }
      any(processes).run();
    }
  }

  private boolean isSettled() throws IOException {
    return inFlight.isEmpty()
        && leader.image().namespaces().stream().noneMatch(Replacements::isOpenLoad)
        && replicas.stream().allMatch(ModelReplica::isAtEnd)
        && LoadStore.ids(store, CLUSTER).isEmpty();
  }

  private void fault() throws IOException {
    if (rots) {
      loaders.damagePart();
    }
    int server = random.nextInt(STANDBY + 1);
    int downSteps = any(List.of(0, 0, 60, 300));
    for (ModelReplica replica : replicas) {
      if (replica.server == server) {
        replica.crash(chance(0.2) && (server == STANDBY || !rots), now + downSteps);
      }
    }
    count("crashes");
  }

  /** A client writes to the table that has the name in a dispatcher's map. */
  private void write() {
    if (isCalm()) {
      return;
    }
    ClusterImage map = leader.oldState().image();
    NamespaceRules rules = map.namespace(Leader.NAME).orElseThrow().getRules();
    ByteString key = key(random.nextInt(KEYS));
    var put = Operation.newBuilder().setPut(value()).setVersion(version());
    var stamp =
        WriterStamp.newBuilder()
            .setWriterHigh(now)
            .setSequence(1)
            .setLowestOpen(1)
            .setAcceptUntilMs(millis() + 3_600_000);
    append(
        ShardHash.shard(rules.getNamespaceId(), key, SHARDS),
        withRules(rules)
            .setStamp(stamp)
            .setWrite(Write.newBuilder().setPartitionKey(key).addOperations(put)));
  }

  static ByteString key(int number) {
    return ByteString.copyFromUtf8("k" + number);
  }

  ByteString value() {
    return ByteString.copyFromUtf8("v" + random.nextInt(1_000_000));
  }

  long version() {
    return byVersion ? 1 + random.nextInt(now) : 0;
  }

  static LogRecord.Builder withRules(NamespaceRules rules) {
    return LogRecord.newBuilder()
        .setNamespaceId(rules.getNamespaceId())
        .setRulesVersion(rules.getVersion())
        .setNamespaceRules(rules);
  }

  private LogRecord stamped(LogRecord.Builder record) {
    return record.setFormatVersion(Formats.HIGHEST).setWriterTimeMs(millis()).build();
  }

  /** The record arrives later, or never. */
  void append(int shard, LogRecord.Builder record) {
    if (isCalm() || chance(0.9)) {
      later(() -> logs.get(shard).append(stamped(record)));
    }
  }

  void later(Action action) {
    inFlight.add(new Delayed(now + random.nextInt(!isCalm() && chance(slow) ? 600 : 40), action));
  }

  boolean isCalm() {
    return now >= STEPS;
  }

  boolean on(Rule rule) {
    return !off.contains(rule);
  }

  boolean chance(double probability) {
    return random.nextDouble() < probability;
  }

  <T> T any(List<T> items) {
    return items.get(random.nextInt(items.size()));
  }

  long millis() {
    return 1_800_000_000_000L + (long) now * STEP_MILLIS;
  }

  void count(String event) {
    counts.merge(event, 1, Integer::sum);
  }

  LoadStore objects(int table) {
    return new LoadStore(store, CLUSTER, table);
  }

  static ShardIdentity identity(int shard) {
    return new ShardIdentity(CLUSTER, "kafka", "topic", shard);
  }

  @Override
  public void close() {
    replicas.forEach(ModelReplica::close);
  }
}
