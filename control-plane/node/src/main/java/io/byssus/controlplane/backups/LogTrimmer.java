package io.byssus.controlplane.backups;

import io.byssus.controlplane.backups.LogReader.Head;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.leader.ShardProblems;
import io.byssus.controlplane.log.LogProvisioner;
import io.byssus.controlplane.shards.ShardPlacement;
import io.byssus.controlplane.state.Catalog;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.FloorPlanner;
import io.byssus.controlplane.state.FloorPlanner.Hold;
import io.byssus.controlplane.state.LogSwitch;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.RaiseFloorsCommand;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.proto.internal.v1.ShardSnapshot;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the shards' floors, trims the log to them and measures it. A floor rises only to a
 * snapshot that was just found complete in the store and whose last record is in the log. Turns run
 * on one thread; the accessors may be called from any.
 */
final class LogTrimmer {
  private static final Logger log = LoggerFactory.getLogger(LogTrimmer.class);
  private static final Duration PERIOD = Duration.ofMinutes(1);
  private static final Duration FIRST_MEASUREMENT = Duration.ofSeconds(5);
  private static final String UNAVAILABLE = "the Kafka partition is unavailable; check its brokers";

  private final LeaderTerm term;
  private final BackupConfig config;
  private final LogProvisioner kafka;
  private final StoreHealth health;
  private final long periodNanos;
  // When a shard's candidates are examined again, after none of them could become its floor.
  private final Map<Integer, Long> retryNanos = new HashMap<>();
  private final Map<Integer, Hold> holds = new ConcurrentHashMap<>();
  private long nextNanos;
  private volatile Optional<Size> size = Optional.empty();
  private final Map<String, String> errors = new ConcurrentSkipListMap<>();

  /** The records in the log, those trimmed from it, and its bytes (0 if unknown). */
  record Size(long records, long trimmed, long bytes) {}

  LogTrimmer(LeaderTerm term, BackupConfig config, LogProvisioner kafka, StoreHealth health) {
    this.term = term;
    this.config = config;
    this.kafka = kafka;
    this.health = health;
    this.periodNanos = config.everyOrAtMost(PERIOD).toNanos();
    this.nextNanos = term.nanos() + config.everyOrAtMost(FIRST_MEASUREMENT).toNanos();
  }

  /** Audits the shards that are due, and raises the floors that can rise. */
  void raiseFloors(ControlPlaneState state, StoreAudit audit, ShardPlacement placement)
      throws IOException {
    audit.auditFiles(state);
    long oldestKeptMs = term.millis() - config.logHistory().toMillis();
    FloorPlanner planner =
        new FloorPlanner(
            state,
            term.reports(),
            id -> placement.isLost(state.image(), id, term.millis()),
            oldestKeptMs);
    Map<Integer, List<ShardSnapshot>> candidates = new TreeMap<>();
    for (ShardAssignment assignment : state.image().shards()) {
      int shard = assignment.getShard();
      FloorPlanner.Plan plan = planner.plan(assignment);
      long now = term.nanos();
      boolean examines =
          !plan.candidates().isEmpty() && now - retryNanos.getOrDefault(shard, now) >= 0;
      if (examines || audit.isDue(state.catalog(), shard)) {
        audit.audit(state, shard);
      }
      if (examines) {
        candidates.put(shard, plan.candidates());
      } else if (plan.candidates().isEmpty()) {
        retryNanos.remove(shard);
        holds.compute(shard, (key, before) -> plan.hold().orElse(null));
      }
    }
    if (retryNanos.isEmpty()) {
      errors.remove("raise");
    }
    if (!candidates.isEmpty()) {
      candidates.keySet().forEach(shard -> retryNanos.put(shard, term.nanos() + periodNanos));
      withLog("raise", state, open -> raise(state, candidates, oldestKeptMs, open));
    }
  }

  private void raise(
      ControlPlaneState state,
      Map<Integer, List<ShardSnapshot>> candidates,
      long oldestKeptMs,
      ClusterLog open) {
    int incarnation = LogSwitch.incarnation(state.image().cluster().orElseThrow());
    Map<Integer, ClusterLog.Range> ranges = open.availableRanges();
    Map<Head, LogReader.Place> places;
    try (LogReader reader = open.reader()) {
      List<Head> heads =
          candidates.values().stream()
              .flatMap(List::stream)
              .filter(snapshot -> ranges.containsKey(snapshot.getShard()))
              .map(snapshot -> Head.of(snapshot, incarnation))
              .toList();
      places = reader.places(heads, ranges::get);
    }
    RaiseFloorsCommand.Builder floors = RaiseFloorsCommand.newBuilder().setIncarnation(incarnation);
    candidates.forEach(
        (shard, snapshots) -> {
          Optional<ShardSnapshot> floor =
              snapshots.stream()
                  .filter(snapshot -> !health.isDamaged(snapshot))
                  .filter(each -> places.get(Head.of(each, incarnation)) == LogReader.Place.IN_LOG)
                  .findFirst();
          if (floor.isPresent()) {
            floors.putSequences(shard, floor.get().getSequence());
            holds.remove(shard);
            retryNanos.remove(shard);
          } else {
            ShardSnapshot oldest = snapshots.get(snapshots.size() - 1);
            String reason = ranges.containsKey(shard) ? whyNoFloor(snapshots.get(0)) : UNAVAILABLE;
            holds.put(shard, new Hold(reason, oldestKeptMs - oldest.getRecordedMs()));
          }
        });
    if (floors.getSequencesCount() > 0) {
      // Only a committed floor is trimmed to: a restore may have begun meanwhile.
      term.submit(ControlCommand.newBuilder().setRaiseFloors(floors));
      nextNanos = term.nanos();
    }
  }

  private String whyNoFloor(ShardSnapshot newest) {
    return health.isDamaged(newest)
        ? "the snapshots that are old enough are damaged; trimming resumes when a new one is older"
            + " than log-history"
        : "the log lacks the last record of the snapshot; if replicas have halted, run"
            + " 'byssus admin recover-log'";
  }

  /** Measures the log if that is due, after trimming it if {@code trims} is set. */
  void trimAndMeasure(ControlPlaneState state, boolean trims) {
    if (term.nanos() - nextNanos < 0) {
      return;
    }
    nextNanos = term.nanos() + periodNanos;
    withLog(
        "trim",
        state,
        open -> {
          if (trims) {
            trim(state.catalog(), open);
          }
          measure(state.image().cluster().orElseThrow().getShardCount(), open);
        });
  }

  /** Keeps the previous size if a partition is unavailable, because a partial sum would mislead. */
  private void measure(int shards, ClusterLog open) {
    Map<Integer, ClusterLog.Range> ranges = open.availableRanges();
    List<Integer> missing =
        IntStream.range(0, shards).filter(shard -> !ranges.containsKey(shard)).boxed().toList();
    if (!missing.isEmpty()) {
      throw new KafkaException(ShardProblems.names(missing) + ": " + UNAVAILABLE);
    }
    long trimmed = ranges.values().stream().mapToLong(ClusterLog.Range::start).sum();
    long all = ranges.values().stream().mapToLong(ClusterLog.Range::end).sum();
    size = Optional.of(new Size(all - trimmed, trimmed, open.bytes()));
  }

  /** The floor's last record stays, because a replica compares its leader epoch. */
  private void trim(Catalog catalog, ClusterLog open) {
    Map<Integer, ClusterLog.Range> ranges = open.availableRanges();
    Map<Integer, Long> before = new TreeMap<>();
    ranges.forEach(
        (shard, range) -> {
          long last = catalog.shard(shard).getFloor() - 1;
          if (last > range.start() && last < range.end()) {
            before.put(shard, last);
          }
        });
    if (!before.isEmpty()) {
      open.trim(before);
      log.info("Trimmed the log: shards={}", before.size());
    }
    open.limitSegmentAge(config);
    open.trimDeadLetters(term.millis() - config.deadLettersKeep().toMillis());
  }

  private void withLog(String step, ControlPlaneState state, Consumer<ClusterLog> action) {
    try (ClusterLog open = new ClusterLog(kafka, state.image().cluster().orElseThrow())) {
      if (open.presence() == ClusterLog.Presence.OURS) {
        action.accept(open);
        errors.remove(step);
      } else {
        errors.put(step, "Kafka does not have the cluster's log");
      }
    } catch (KafkaException e) {
      boolean refused =
          e instanceof AuthorizationException || e.getCause() instanceof AuthorizationException;
      String error =
          e.getMessage()
              + (refused
                  ? "; grant the control plane Read, Delete and AlterConfigs on the log's topics"
                  : "");
      if (errors.put(step, error) == null) {
        log.info("Failed to trim or measure the log; will retry: {}", error);
      }
    }
  }

  Optional<Size> size() {
    return size;
  }

  /** Why the last attempt to trim or measure failed. */
  Optional<String> error() {
    return errors.values().stream().findFirst();
  }

  /** What holds the floor of each shard that has a snapshot old enough to become one. */
  Map<Integer, Hold> holds() {
    return holds;
  }
}
