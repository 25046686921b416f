package io.byssus.controlplane.node;

import io.byssus.clustermap.ClusterImage;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.log.LogProvisioning;
import io.byssus.controlplane.members.ReleaseSurvey;
import io.byssus.controlplane.members.UpgradeTask;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.InitClusterRequest;
import io.byssus.proto.admin.v1.InitClusterResponse;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.InitClusterCommand;
import io.byssus.proto.internal.v1.MapChange;
import io.byssus.runtime.Await;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Executes {@code InitCluster}: checks that Kafka can hold the log, commits the cluster, and waits
 * for its log.
 */
final class ClusterInitializer {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private final LeaderTerm term;
  private final LogProvisioning logProvisioning;
  private final ReleaseSurvey releases;

  ClusterInitializer(LeaderTerm term, ReleaseSurvey releases) {
    this.term = term;
    this.logProvisioning = term.task(LogProvisioning.class);
    this.releases = releases;
  }

  InitClusterResponse init(InitClusterRequest request, Duration timeout) {
    long end = term.nanos() + timeout.toNanos();
    ClusterImage image = term.state().image();
    if (request.getReplace() && image.cluster().isPresent() && image.namespaces().isEmpty()) {
      // The upgrade task would do this some seconds after all processes are up.
      term.task(UpgradeTask.class).finish();
    }
    try {
      ControlCommand.Builder command = examined(request, end);
      long attempts = logProvisioning.attempts();
      term.submit(command);
      awaitLog(attempts, end);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ByssusException(ErrorCode.SHUTTING_DOWN, "this member is stopping", e);
    }
    return InitClusterResponse.newBuilder().setClusterId(term.state().image().clusterId()).build();
  }

  private ControlCommand.Builder command(InitClusterRequest request) {
    return ControlCommand.newBuilder()
        .setInitCluster(
            InitClusterCommand.newBuilder()
                .setClusterId(UUID.randomUUID().toString())
                .setClusterName(request.getClusterName())
                .setShardCount(request.getShardCount())
                .setReplicationFactor(request.getReplicationFactor())
                .setExpectedServers(request.getExpectedServers())
                .setLogReplicationFactor(logReplicas(request))
                .setLogFormatVersion(releases.commonFormat(term.state().image()))
                // Where there is none to be replaced, the command is one that any release reads.
                .setReplace(request.getReplace() && term.state().image().cluster().isPresent()));
  }

  /**
   * Where the number of the log's copies was left to the brokers, a repeat means that of the first
   * time, however many brokers there are by now.
   */
  private int logReplicas(InitClusterRequest request) {
    int wanted = request.getLogReplicationFactor();
    return term.state()
        .image()
        .cluster()
        .filter(present -> request.getLimitLogReplicasToBrokers() && !request.getReplace())
        .map(present -> Math.min(present.getLogReplicationFactor(), wanted))
        .orElse(wanted);
  }

  /**
   * The command with as many copies of the log as the brokers can hold. A cluster is made once: not
   * where its log could not be created or would be refused ever after.
   */
  private ControlCommand.Builder examined(InitClusterRequest request, long endNanos)
      throws InterruptedException {
    ControlCommand.Builder command = command(request);
    List<MapChange> changes = term.foresee(command).changes().map();
    if (changes.isEmpty()) {
      // Refused, or a repeat: the submission says which.
      return command;
    }
    try {
      int replicas =
          logProvisioning.examine(
              changes.get(0).getCluster(),
              request.getLimitLogReplicasToBrokers(),
              Duration.ofNanos(endNanos - term.nanos()));
      command.getInitClusterBuilder().setLogReplicationFactor(replicas);
      return command;
    } catch (ByssusException e) {
      // Another call may have made the cluster meanwhile; then the log that is there is its own.
      ControlCommand.Builder repeat = command(request);
      if (!term.foresee(repeat).changes().isEmpty()) {
        throw e;
      }
      return repeat;
    }
  }

  private void awaitLog(long attemptsBefore, long endNanos) throws InterruptedException {
    Duration left = Duration.ofNanos(endNanos - term.nanos());
    if (!Await.until(left, POLL_INTERVAL, () -> isLogReady(attemptsBefore))) {
      throw new ByssusException(
          ErrorCode.LOG_UNAVAILABLE,
          "the cluster is initialised, but its log is not ready yet: "
              + logProvisioning
                  .failure()
                  .map(Throwable::getMessage)
                  .orElse("creating it is taking longer than expected"));
    }
  }

  /** Throws the error of a later attempt if that has refused the log. */
  private boolean isLogReady(long attemptsBefore) {
    boolean attempted = logProvisioning.attempts() > attemptsBefore;
    boolean ready = term.state().image().logReady();
    Optional<ByssusException> refusal =
        logProvisioning.failure().filter(failure -> failure.code() == ErrorCode.LOG_REFUSED);
    if (!ready && attempted && refusal.isPresent()) {
      throw refusal.get();
    }
    return ready;
  }
}
