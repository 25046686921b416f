package io.byssus.controlplane.backups;

import io.byssus.controlplane.backups.ClusterLog.Presence;
import io.byssus.controlplane.backups.OriginPlanner.Choice;
import io.byssus.controlplane.backups.OriginPlanner.Take;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.leader.ShardProblems;
import io.byssus.controlplane.log.LogProvisioner;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.DefinitionRecovery;
import io.byssus.controlplane.state.LogSwitch;
import io.byssus.controlplane.state.OperationKind;
import io.byssus.controlplane.state.StoreOperations;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.LogIdentity;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.internal.v1.SwitchLogCommand;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationProgress;
import io.byssus.runtime.kafka.Topics;
import io.byssus.snapshots.DamagedObjectException;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.SnapshotStore;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the operation that replaces the log: seals the old log, has one origin per shard stored and
 * verified, creates a new topic and switches to it. Every turn starts from the replicated state and
 * from Kafka, so a new leader continues. Turns run on one thread.
 */
final class LogRecovery {
  private static final Logger log = LoggerFactory.getLogger(LogRecovery.class);

  /**
   * A write that a broker appended before the seal can be acknowledged until its request times out,
   * and appears in the log's end offset only then. This is that timeout with the highest {@code
   * kafka.failure-timeout}.
   */
  private static final Duration REPLICATION_WAIT = Duration.ofSeconds(15);

  private static final Duration UNSEAL_PERIOD = Duration.ofMinutes(1);

  private final LeaderTerm term;
  private final ObjectStore store;
  private final LogProvisioner kafka;
  private final SnapshotTasks tasks;
  private volatile Attempt attempt = new Attempt(0);
  private long unsealNanos;

  /** This leader's state for one operation. */
  private static final class Attempt {
    final long operation;
    final Map<ShardSnapshot, Boolean> intact = new HashMap<>();
    final Map<LogReader.Head, OriginSurvey.Fork> forks = new HashMap<>();
    OptionalLong settledNanos = OptionalLong.empty();
    String outcome = "";
    volatile OperationProgress progress = step("sealing the log");
    volatile Set<ShardSnapshot> diverged = Set.of();
    volatile Map<Integer, Choice> choices = Map.of();

    Attempt(long operation) {
      this.operation = operation;
    }
  }

  LogRecovery(LeaderTerm term, ObjectStore store, LogProvisioner kafka, SnapshotTasks tasks) {
    this.term = term;
    this.store = store;
    this.kafka = kafka;
    this.tasks = tasks;
    this.unsealNanos = term.nanos();
  }

  void turn(ControlPlaneState state) throws InterruptedException {
    Optional<Operation> running = OperationKind.RECOVER_LOG.running(state).stream().findFirst();
    long id = running.map(Operation::getId).orElse(0L);
    if (attempt.operation != id) {
      attempt = new Attempt(id);
      unsealNanos = term.nanos();
    }
    try {
      if (running.isEmpty()) {
        unseal(state);
      } else if (StoreOperations.recovery(state).isPresent()) {
        prepare(state, running.get());
      } else {
        awaitReplicas(state, running.get());
      }
    } catch (KafkaException e) {
      attempt.progress =
          step(
              "waiting for Kafka: "
                  + e.getMessage()
                  + ". Only if a partition is lost for good, delete the log's topic; writes that no"
                  + " replica has applied are then lost");
    } catch (IOException e) {
      attempt.progress = step("waiting for the store: " + e.getMessage());
    }
  }

  /** A recovery that failed or was cancelled has left the log sealed, as may a deposed leader. */
  private void unseal(ControlPlaneState state) {
    if (term.nanos() - unsealNanos < 0
        || state.operations().newestFirst().stream()
            .noneMatch(operation -> OperationKind.of(operation) == OperationKind.RECOVER_LOG)) {
      return;
    }
    try (ClusterLog open = new ClusterLog(kafka, state.image().cluster().orElseThrow())) {
      if (open.presence() == Presence.OURS && open.unseal()) {
        log.info("The log accepts writes again after a recovery that did not replace it");
      }
    }
    unsealNanos = term.nanos() + UNSEAL_PERIOD.toNanos();
  }

  private void prepare(ControlPlaneState state, Operation operation)
      throws IOException, InterruptedException {
    Cluster cluster = state.image().cluster().orElseThrow();
    OriginSurvey survey =
        new OriginSurvey(term, state, snapshot -> !attempt.intact.getOrDefault(snapshot, true));
    try (ClusterLog open = new ClusterLog(kafka, cluster)) {
      Presence presence = open.presence();
      if (presence == Presence.OTHER_KAFKA
          && !Boolean.parseBoolean(operation.getArgumentsOrThrow("log_is_gone"))) {
        fail(
            operation,
            "the control plane is connected to another Kafka cluster than the log's, so it cannot"
                + " stop writes to the old log. If that log is lost, run 'byssus admin recover-log"
                + " --log-is-gone'; otherwise correct kafka.bootstrap");
        return;
      }
      if (presence != Presence.OURS) {
        survey.chooseWithoutLog();
      } else if (isSealed(open)) {
        survey.chooseWithLog(open, operation.getArgumentsOrThrow("prefer"), attempt.forks);
      } else {
        return;
      }
      if (!survey.conflicts().isEmpty()) {
        fail(
            operation,
            ShardProblems.text(survey.conflicts())
                + ". The two histories cannot be merged; run 'byssus admin recover-log' with"
                + " '--prefer replica' or '--prefer log' to keep one of them");
        return;
      }
      attempt.diverged = survey.divergedSnapshots();
      attempt.choices = survey.choices();
      if (storeOrigins(state, operation, survey)) {
        Optional<LogIdentity> next = createLog(operation, cluster);
        if (next.isPresent()
            && (presence != Presence.OURS
                || (open.seal(term.millis()) && open.ranges().equals(survey.ranges())))) {
          attempt.outcome = survey.outcome(operation.getArgumentsOrThrow("prefer"));
          switchTo(next.get(), state, operation);
        }
      }
    }
  }

  private boolean isSealed(ClusterLog open) {
    if (attempt.settledNanos.isEmpty() && open.seal(term.millis())) {
      long wait = open.isReplicated() ? REPLICATION_WAIT.toNanos() : 0;
      attempt.settledNanos = OptionalLong.of(term.nanos() + wait);
      attempt.progress = step("waiting for writes in flight");
      // The survey's reports are older than the seal.
      return false;
    }
    return attempt.settledNanos.isPresent() && term.nanos() - attempt.settledNanos.getAsLong() >= 0;
  }

  /** Returns whether every shard's newest snapshot is its origin, and is intact. */
  private boolean storeOrigins(ControlPlaneState state, Operation operation, OriginSurvey survey)
      throws IOException {
    Map<Integer, Choice> choices = survey.choices();
    Map<Integer, String> obstacles = tasks.errors();
    obstacles.replaceAll(
        (shard, error) ->
            error
                + "; if that cannot be repaired, stop and drain the server, which loses the writes"
                + " that only it has");
    OperationProgress.Builder progress =
        step("storing and verifying the shards").toBuilder()
            .setUnit("shards")
            .setTotal(choices.size());
    for (Map.Entry<Integer, Choice> each : choices.entrySet()) {
      int shard = each.getKey();
      Optional<ShardSnapshot> newest = state.catalog().newest(shard);
      if (each.getValue() instanceof Take take && !take.source().isSnapshot()) {
        boolean damaged = !newest.map(attempt.intact::get).orElse(true);
        int incarnation = state.image().shard(shard).orElseThrow().getIncarnation();
        tasks.acceptOnly(
            shard, upload -> LogReader.Head.of(upload, incarnation).equals(take.source().head()));
        tasks.request(
            state.catalog(), shard, survey.serversAt(take.source().head()), true, damaged);
        continue;
      }
      tasks.forget(shard);
      if (each.getValue() instanceof OriginPlanner.Wait wait) {
        obstacles.put(shard, wait.reason());
      } else if (each.getValue() instanceof Take
          && isIntact(state, operation, newest.orElseThrow())) {
        progress.setDone(progress.getDone() + 1);
        if (progress.getDone() > attempt.progress.getDone()) {
          attempt.progress = progress.build();
        }
      }
    }
    if (!obstacles.isEmpty()) {
      progress.setStep(ShardProblems.text(obstacles));
    }
    attempt.progress = progress.build();
    return progress.getDone() == progress.getTotal();
  }

  private boolean isIntact(ControlPlaneState state, Operation operation, ShardSnapshot snapshot)
      throws IOException {
    if (!attempt.intact.containsKey(snapshot)) {
      try {
        new SnapshotStore(store, state.image().clusterId(), snapshot.getShard())
            .verify(snapshot, true, term.whileRunning(operation));
        attempt.intact.put(snapshot, true);
      } catch (DamagedObjectException e) {
        log.error("A recovery cannot use a snapshot: {}", e.getMessage());
        attempt.intact.put(snapshot, false);
      }
    }
    return attempt.intact.get(snapshot);
  }

  private Optional<LogIdentity> createLog(Operation operation, Cluster cluster)
      throws InterruptedException {
    try {
      return Optional.of(
          kafka.provision(
              cluster.toBuilder()
                  .clearLog()
                  .setIncarnation(LogSwitch.incarnation(cluster) + 1)
                  .build()));
    } catch (ByssusException e) {
      if (e.code() == ErrorCode.LOG_REFUSED) {
        fail(
            operation,
            "topic %s exists and cannot become the new log; delete it, and run 'byssus admin recover-log' again"
                .formatted(Topics.log(cluster.getName(), LogSwitch.incarnation(cluster) + 1)));
      }
      attempt.progress = step("creating the new log: " + e.getMessage());
      return Optional.empty();
    }
  }

  private void switchTo(LogIdentity next, ControlPlaneState state, Operation operation) {
    SwitchLogCommand.Builder command =
        SwitchLogCommand.newBuilder()
            .setOperation(operation.getId())
            .setIncarnation(LogSwitch.incarnation(state.image().cluster().orElseThrow()) + 1)
            .setLog(next);
    for (ShardAssignment shard : state.image().shards()) {
      command.addOrigins(state.catalog().sequence(shard.getShard())).addEpochs(shard.getEpoch());
    }
    term.submit(ControlCommand.newBuilder().setSwitchLog(command));
    attempt.choices = Map.of();
    log.warn("Replaced the log: topic={} {}", next.getTopic(), attempt.outcome);
  }

  private void awaitReplicas(ControlPlaneState state, Operation operation) {
    OperationProgress ready = new ReplicaReports(state.image(), term.reports()).ready();
    attempt.progress = ready;
    if (ready.getDone() < ready.getTotal()) {
      return;
    }
    if (!isBackedUp(state)) {
      attempt.progress = step("the new log accepts writes; waiting for a backup of it");
    } else {
      String next =
          DefinitionRecovery.frozen(state).isEmpty()
              ? ""
              : " Definitions are frozen; " + BackupStatus.rebuildAdvice(state) + ".";
      term.endOperation(
          operation,
          true,
          "The log is now topic %s. %sEarlier session tokens are invalid.%s"
              .formatted(
                  state.image().cluster().orElseThrow().getLog().getTopic(), attempt.outcome, next),
          ready.toBuilder().clearStep().build());
    }
  }

  /** Until then, a restore would lose the records that the recovery has kept. */
  private static boolean isBackedUp(ControlPlaneState state) {
    int incarnation = LogSwitch.incarnation(state.image().cluster().orElseThrow());
    return state.image().namespaces().isEmpty()
        || state
            .catalog()
            .lastStored()
            .filter(
                backup ->
                    backup.getSnapshotsList().stream()
                        .allMatch(each -> each.getIncarnation() == incarnation))
            .isPresent();
  }

  private void fail(Operation operation, String error) {
    term.endOperation(operation, false, error, OperationProgress.getDefaultInstance());
  }

  private static OperationProgress step(String step) {
    return OperationProgress.newBuilder().setStep(step).build();
  }

  OperationProgress progress(Operation operation) {
    Attempt now = attempt;
    return now.operation == operation.getId() ? now.progress : step("starting");
  }

  /** Whether a replica may be built from a snapshot. */
  boolean isUsable(ShardSnapshot snapshot) {
    return !attempt.diverged.contains(snapshot);
  }

  /** The shards whose diverged replica a server must set aside and build again. */
  List<Integer> discarded(ControlPlaneState state, String server) {
    Attempt now = attempt;
    if (StoreOperations.recovery(state).filter(each -> each.getId() == now.operation).isEmpty()) {
      return List.of();
    }
    return now.choices.entrySet().stream()
        .filter(
            e -> e.getValue() instanceof OriginPlanner.Rebuild r && r.servers().contains(server))
        .map(Map.Entry::getKey)
        .toList();
  }
}
