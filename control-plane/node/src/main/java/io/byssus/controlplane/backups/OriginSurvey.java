package io.byssus.controlplane.backups;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Pools;
import io.byssus.controlplane.backups.LogReader.Head;
import io.byssus.controlplane.backups.LogReader.Place;
import io.byssus.controlplane.backups.OriginPlanner.Choice;
import io.byssus.controlplane.backups.OriginPlanner.Source;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.leader.ShardProblems;
import io.byssus.controlplane.shards.ShardPlacement;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.FloorPlanner;
import io.byssus.controlplane.state.LogSwitch;
import io.byssus.model.Position;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.proto.internal.v1.ShardSnapshot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Compares every shard's replicas and snapshots with the log, once, and chooses its origin. For one
 * thread.
 */
final class OriginSurvey {
  private final ControlPlaneState state;
  private final int incarnation;
  private final Map<Integer, List<Source>> sources = new TreeMap<>();
  private final Map<Integer, Choice> choices = new TreeMap<>();
  private final Map<Integer, String> conflicts = new TreeMap<>();
  private final Map<Head, Long> clocks = new HashMap<>();
  private final Set<Head> haltedAsDiverged = new HashSet<>();
  private final Set<ShardSnapshot> divergedSnapshots = new HashSet<>();
  private List<ClusterLog.Range> ranges = List.of();

  /** The offset at which the log left a head's history, and its writes from there to an end. */
  record Fork(long offset, long laterWrites, long end) {}

  /**
   * Collects the sources. It must run before the log's offsets are read, or a replica could appear
   * to be beyond the log's end.
   *
   * @param damaged whether a snapshot has failed its verification
   */
  OriginSurvey(LeaderTerm term, ControlPlaneState state, Predicate<ShardSnapshot> damaged) {
    this.state = state;
    ClusterImage image = state.image();
    this.incarnation = LogSwitch.incarnation(image.cluster().orElseThrow());
    for (ShardAssignment shard : image.shards()) {
      Map<String, ReplicaReport> replicas =
          new ReplicaReports(image, term.reports()).current(shard);
      Optional<String> silent =
          Pools.holders(shard).stream()
              .filter(server -> isAwaited(term, image, server, replicas.get(server)))
              .findFirst();
      if (silent.isPresent()) {
        choices.put(
            shard.getShard(),
            new OriginPlanner.Wait(
                ("waiting for server %s to open its replica, which may have the newest data; start"
                        + " or repair the server, or run 'byssus admin drain %1$s' if its data is"
                        + " lost")
                    .formatted(silent.get())));
        continue;
      }
      List<Source> found = new ArrayList<>();
      replicas.forEach((server, report) -> found.add(source(server, report)));
      state
          .catalog()
          .newest(shard.getShard())
          .filter(damaged.negate())
          .ifPresent(newest -> found.add(source(newest)));
      sources.put(shard.getShard(), found);
    }
  }

  /** Whether a server may hold data whose position it has not reported. */
  private static boolean isAwaited(
      LeaderTerm term, ClusterImage image, String server, ReplicaReport report) {
    if (term.task(ShardPlacement.class).isLost(image, server, term.millis())) {
      return false;
    }
    Node node = image.node(server).orElseThrow();
    if (report == null || report.getState() == ReplicaState.OPENING) {
      return node.getUp() || !node.getDraining();
    }
    return report.getAppliedPosition() == Position.NONE
        && Stream.of("STORAGE_FAILED", "FILE_DAMAGED").anyMatch(report.getHaltReason()::startsWith)
        && !node.getDraining();
  }

  private Source source(String server, ReplicaReport report) {
    long offset = FloorPlanner.nextOffset(report, incarnation);
    Head head = new Head(report.getShard(), offset, offset == 0 ? -1 : report.getLeaderEpoch());
    clocks.put(head, report.getClockMs());
    if (Stream.of("EPOCH_CONTRADICTED", "NEXT_OFFSET_GONE")
        .anyMatch(report.getHaltReason()::startsWith)) {
      haltedAsDiverged.add(head);
    }
    return new Source(server, head, report.getState() != ReplicaState.HALTED);
  }

  private Source source(ShardSnapshot snapshot) {
    Head head = Head.of(snapshot, incarnation);
    clocks.put(head, snapshot.getClockMs());
    return new Source("", head, false);
  }

  void chooseWithoutLog() {
    sources.forEach((shard, found) -> choices.put(shard, OriginPlanner.withoutLog(found)));
  }

  /**
   * Chooses by a sealed log.
   *
   * @param forks the forks found so far, which are added to
   */
  void chooseWithLog(ClusterLog log, String prefer, Map<Head, Fork> forks) {
    ranges = log.ranges();
    // A deposed leader may have lifted the seal for a moment.
    forks
        .entrySet()
        .removeIf(known -> known.getValue().end != ranges.get(known.getKey().shard()).end());
    try (LogReader reader = log.reader()) {
      Map<Head, Place> places =
          reader.places(
              sources.values().stream().flatMap(List::stream).map(Source::head).toList(),
              ranges::get);
      // Such a replica's last record can no longer be compared if it was trimmed meanwhile.
      haltedAsDiverged.forEach(head -> places.replace(head, Place.TRIMMED, Place.DIVERGED));
      sources.forEach(
          (shard, found) -> {
            Function<Head, Fork> fork = head -> forks.computeIfAbsent(head, h -> fork(reader, h));
            Choice choice =
                OriginPlanner.withLog(
                    found,
                    places,
                    ranges.get(shard).end(),
                    head -> fork.apply(head).laterWrites,
                    prefer);
            choices.put(shard, choice);
            if (choice instanceof OriginPlanner.Conflict conflict) {
              conflicts.put(
                  shard, describe(conflict.source(), fork.apply(conflict.source().head())));
            } else if (prefer.equals("log") && !(choice instanceof OriginPlanner.Take)) {
              findDivergedSnapshots(reader, shard);
            }
          });
    }
  }

  private Fork fork(LogReader reader, Head head) {
    ClusterLog.Range range = ranges.get(head.shard());
    long offset = reader.divergence(head, clocks.get(head), range);
    return new Fork(offset, reader.countWrites(head.shard(), offset, range.end()), range.end());
  }

  private static String describe(Source source, Fork fork) {
    String rival =
        fork.laterWrites == 0
            ? "another replica may have other lost records"
            : "the log has received %d writes since".formatted(fork.laterWrites);
    return "%s has %d records that the log has lost, and %s"
        .formatted(
            source.isSnapshot() ? "the newest snapshot" : "the replica on " + source.server(),
            Math.max(1, source.head().nextOffset() - fork.offset),
            rival);
  }

  private void findDivergedSnapshots(LogReader reader, int shard) {
    List<ShardSnapshot> all = state.catalog().shard(shard).getSnapshotsList();
    Map<Head, Place> places =
        reader.places(all.stream().map(each -> Head.of(each, incarnation)).toList(), ranges::get);
    all.stream()
        .filter(each -> places.get(Head.of(each, incarnation)) == Place.DIVERGED)
        .forEach(divergedSnapshots::add);
  }

  /** The servers whose replica is at a head. */
  List<String> serversAt(Head head) {
    return sources.get(head.shard()).stream()
        .filter(source -> !source.isSnapshot() && source.head().equals(head))
        .map(Source::server)
        .toList();
  }

  /** States what a switch to the chosen origins keeps and loses. */
  String outcome(String prefer) {
    List<Integer> rescued = new ArrayList<>();
    List<Integer> fromSnapshots = new ArrayList<>();
    choices.forEach(
        (shard, choice) -> {
          OriginPlanner.Take take = (OriginPlanner.Take) choice;
          if (take.beyondLog()) {
            rescued.add(shard);
          } else if (serversAt(take.source().head()).isEmpty()) {
            fromSnapshots.add(shard);
          }
        });
    if (ranges.isEmpty()) {
      return "Writes that no replica had applied when the log was lost are lost. "
          + (fromSnapshots.isEmpty()
              ? ""
              : "No replica was further than the newest snapshot of %s, so writes after that snapshot are lost too. "
                  .formatted(ShardProblems.names(fromSnapshots)));
    }
    return (rescued.isEmpty()
            ? ""
            : "Records that the log had lost were kept in " + ShardProblems.names(rescued) + ". ")
        + (prefer.isEmpty()
            ? ""
            : "If a shard had two histories, the writes that its %s lacked were discarded. "
                .formatted(prefer))
        + "Delete the old topic %s, which is sealed. "
            .formatted(state.image().cluster().orElseThrow().getLog().getTopic());
  }

  /** The choice for every shard. */
  Map<Integer, Choice> choices() {
    return choices;
  }

  /** Both counts of each shard whose two histories conflict. */
  Map<Integer, String> conflicts() {
    return conflicts;
  }

  /** The snapshots from which a replica that is to get the log's history must not be built. */
  Set<ShardSnapshot> divergedSnapshots() {
    return divergedSnapshots;
  }

  /** The offsets of the log by which the choices were made; empty if it is gone. */
  List<ClusterLog.Range> ranges() {
    return ranges;
  }
}
