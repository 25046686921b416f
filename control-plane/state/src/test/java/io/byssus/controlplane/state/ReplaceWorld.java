package io.byssus.controlplane.state;

import static io.byssus.controlplane.state.CatalogCommands.at;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Replacements;
import io.byssus.controlplane.placement.NodeReports;
import io.byssus.proto.admin.v1.NamespaceState;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.MapChange;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.ReplaceCommand;
import io.byssus.proto.internal.v1.ReplaceCommand.Step;
import io.byssus.proto.internal.v1.ReplicaReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * The cluster of {@link ReplaceModelTest}: the real state machine, a log per shard, and servers and
 * dispatchers that follow the log and the map at their own pace.
 */
final class ReplaceWorld implements NodeReports {
  static final String NAME = "films";
  static final int SHARDS = 2;
  static final List<String> SERVERS = List.of("s0", "s1");
  static final List<String> DISPATCHERS = List.of("d0", "d1");
  static final long KEEP_MS = 100_000;

  /** The rules of the design. Each can be switched off. */
  enum Rule {
    /** All requests of a read name the id that its first request resolved. */
    PIN_THE_ID,
    /** A replica refuses a loaded namespace until it has applied the end of the load. */
    REPLICAS_REFUSE,
    /** Servers mark the end of a load only after it is sealed. */
    MARK_AFTER_SEAL,
    /** A replica of every shard applies the load before the switch. */
    WAIT_FOR_REPLICAS,
    /** A commit returns after the running dispatchers have the new map. */
    WAIT_FOR_DISPATCHERS,
    /** A load replaces only the namespace that had the name when it started. */
    EXPECTED_ID,
    /** A switch deletes the other loads. */
    END_OTHER_LOADS,
    /** A load does not survive a log recovery. */
    SAME_INCARNATION,
    /** A restore reverts the switches that were made during the backup. */
    REVERT_IN_BACKUP,
    /** The namespace to which it would revert is not dropped while the backup runs. */
    HOLD_FOR_BACKUP,
    /** The leader deletes abandoned and previous namespaces. */
    EXPIRE
  }

  enum Kind {
    WRITE,
    END_OF_LOAD,
    DROP
  }

  record Entry(Kind kind, int table) {}

  final RandomGenerator random;
  final List<List<Entry>> log = List.of(new ArrayList<>(), new ArrayList<>());
  final Map<String, int[]> applied = new HashMap<>();
  final Map<String, ClusterImage> maps = new HashMap<>();
  private final Set<Rule> off;
  ControlPlaneState state;
  long now = 2_000;

  ReplaceWorld(RandomGenerator random, Set<Rule> off) {
    this.random = random;
    this.off = off;
    state = new CatalogCluster().state();
    for (String id : DISPATCHERS) {
      Node server = Commands.server(id, id, Map.of());
      submit(Commands.register(server.toBuilder().setRole(NodeRole.DISPATCHER).build(), "", now));
    }
    image().nodes().forEach(node -> maps.put(node.getNodeId(), image()));
    SERVERS.forEach(id -> applied.put(id, new int[SHARDS]));
  }

  boolean follows(Rule rule) {
    return !off.contains(rule);
  }

  ClusterImage image() {
    return state.image();
  }

  int currentId() {
    return id(image().namespace(NAME).orElseThrow());
  }

  static int id(NamespaceEntry entry) {
    return entry.getRules().getNamespaceId();
  }

  <T> T any(List<T> items) {
    return items.get(random.nextInt(items.size()));
  }

  /** Returns whether the command was accepted. */
  boolean submit(ControlCommand command) {
    Decision decision = ControlPlaneStateMachine.decide(state, at(++now, command.toBuilder()));
    state = ControlPlaneStateMachine.replay(state, decision.changes());
    return decision instanceof Decision.Accepted;
  }

  boolean submit(Step step, int id) {
    List<NamespaceEntry> loads =
        image().namespaces().stream()
            .filter(entry -> Replacements.isStaging(entry) && ClusterImage.isActive(entry))
            .filter(entry -> id(entry) != id)
            .toList();
    image().namespace(id).filter(Replacements::isStaging).ifPresent(this::defeatChecks);
    boolean accepted = submit(command(step, NAME, id));
    if (!follows(Rule.END_OTHER_LOADS) && (step == Step.SWITCH || step == Step.ROLL_BACK)) {
      loads.forEach(entry -> overwrite(MapChange.newBuilder().setNamespace(entry)));
    }
    return accepted;
  }

  static ControlCommand command(Step step, String name, int id) {
    var command = ReplaceCommand.newBuilder().setStep(step).setName(name).setNamespaceId(id);
    return ControlCommand.newBuilder().setReplace(command.setKeepMs(KEEP_MS)).build();
  }

  /** Switches a check of the state machine off, by making a load pass it. */
  private void defeatChecks(NamespaceEntry staging) {
    NamespaceEntry.Builder passing = staging.toBuilder();
    if (!follows(Rule.EXPECTED_ID)) {
      passing.getReplacementBuilder().setExpectedId(currentId());
    }
    if (!follows(Rule.SAME_INCARNATION)) {
      passing.getReplacementBuilder().setIncarnation(incarnation());
    }
    if (!passing.build().equals(staging)) {
      overwrite(MapChange.newBuilder().setNamespace(passing));
    }
  }

  private void overwrite(MapChange.Builder change) {
    state = ControlPlaneStateMachine.replay(state, Changes.of(List.of(change.build())));
  }

  private int incarnation() {
    return LogSwitch.incarnation(image().cluster().orElseThrow());
  }

  /** The entries that a server has applied. */
  List<Entry> replica(String server, int shard) {
    return log.get(shard).subList(0, applied.get(server)[shard]);
  }

  static long records(List<Entry> entries, int table) {
    return entries.contains(new Entry(Kind.DROP, table))
        ? 0
        : entries.stream().filter(new Entry(Kind.WRITE, table)::equals).count();
  }

  /** Whether a server answers a read; its own map decides. */
  boolean serves(String server, int shard, int table) {
    return maps.get(server)
        .namespace(table)
        .filter(ClusterImage::isActive)
        .filter(entry -> !replica(server, shard).contains(new Entry(Kind.DROP, table)))
        .filter(
            entry ->
                !Replacements.isLoaded(entry)
                    || !follows(Rule.REPLICAS_REFUSE)
                    || replica(server, shard).contains(new Entry(Kind.END_OF_LOAD, table)))
        .isPresent();
  }

  /** A server applies some entries, and appends the marks that its map calls for. */
  void stepServer(String server, int shard) {
    int end = log.get(shard).size();
    applied.get(server)[shard] = Math.min(end, applied.get(server)[shard] + random.nextInt(1, 6));
    for (NamespaceEntry entry : maps.get(server).namespaces()) {
      boolean sealed =
          entry.getRules().getVersion() >= Replacements.SEALED_VERSION
              || !follows(Rule.MARK_AFTER_SEAL);
      if (entry.getState() == NamespaceState.DROPPING) {
        appendOnce(shard, new Entry(Kind.DROP, id(entry)));
      } else if (ClusterImage.isActive(entry) && Replacements.isLoaded(entry) && sealed) {
        appendOnce(shard, new Entry(Kind.END_OF_LOAD, id(entry)));
      }
    }
  }

  private void appendOnce(int shard, Entry entry) {
    if (!log.get(shard).contains(entry)) {
      log.get(shard).add(entry);
    }
  }

  /** The leader's periodic turn. */
  void stepLeader() {
    if (follows(Rule.EXPIRE)) {
      ReplacePlanner.expired(image(), now)
          .forEach(step -> submit(ControlCommand.newBuilder().setReplace(step).build()));
    }
    NamespaceDropPlanner.plan(image(), now, this).stream()
        .filter(step -> step.getTo() == NamespaceState.DROPPING)
        .filter(
            step ->
                !follows(Rule.HOLD_FOR_BACKUP)
                    || !ReplacedBackups.isNeeded(state, step.getNamespaceId()))
        .forEach(step -> submit(Commands.advance(step, now)));
  }

  /** Kafka loses what no replica has applied, and a recovery starts the next incarnation. */
  void recoverLog() {
    for (int shard = 0; shard < SHARDS; shard++) {
      int furthest = Math.max(applied.get("s0")[shard], applied.get("s1")[shard]);
      log.get(shard).subList(furthest, log.get(shard).size()).clear();
    }
    var cluster = image().cluster().orElseThrow().toBuilder().setIncarnation(incarnation() + 1);
    overwrite(MapChange.newBuilder().setCluster(cluster));
  }

  @Override
  public Optional<Long> mapRevision(Node node) {
    return Optional.of(maps.get(node.getNodeId()).revision());
  }

  @Override
  public Optional<ReplicaReport> replica(Node node, int shard) {
    ReplicaReport.Builder report = ReplicaReport.newBuilder().setShard(shard);
    replica(node.getNodeId(), shard).stream()
        .filter(entry -> entry.kind() == Kind.END_OF_LOAD)
        .forEach(entry -> report.addAppliedLoads(entry.table()));
    return Optional.of(report.build());
  }

  @Override
  public boolean keepsWholeCopy(Node node, int shard) {
    return false;
  }
}
