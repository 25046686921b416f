package io.byssus.controlplane.backups;

import io.byssus.model.ByssusException;
import io.byssus.proto.admin.v1.RestoreClusterRequest;
import io.byssus.proto.operations.v1.OperationProgress;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The progress and the failure of one attempt to restore the cluster. Thread-safe. */
final class RestoreJob {
  private static final Logger log = LoggerFactory.getLogger(RestoreJob.class);

  /** The request, without its id. */
  final RestoreClusterRequest request;

  final String clusterId;
  private final Set<UUID> callers = new HashSet<>();
  private final OperationProgress.Builder progress =
      OperationProgress.newBuilder().setStep("reading the backup");
  private String retried = "";
  private boolean warned;
  private Optional<ByssusException> failure = Optional.empty();

  RestoreJob(RestoreClusterRequest request, String clusterId) {
    this.request = request;
    this.clusterId = clusterId;
  }

  /** Returns false if the attempt failed before this caller's first request. */
  synchronized boolean join(UUID caller) {
    if (failure.isEmpty()) {
      callers.add(caller);
    }
    return callers.contains(caller);
  }

  synchronized void start(String step, String unit, long total) {
    progress.setStep(step).setUnit(unit).setTotal(total).setDone(0);
    retried = "";
  }

  synchronized void copied(long units) {
    progress.setDone(progress.getDone() + units);
    retried = "";
  }

  synchronized void retrying(IOException cause) {
    retried = "; retrying: " + cause.getMessage();
    if (!warned) {
      warned = true;
      log.warn("A call of the restore failed and will be retried: {}", cause.getMessage());
    }
  }

  synchronized OperationProgress progress() {
    return progress.clone().setStep(progress.getStep() + retried).build();
  }

  synchronized void fail(ByssusException cause) {
    log.warn("The restore has failed: {}", cause.getMessage());
    failure = Optional.of(cause);
  }

  synchronized Optional<ByssusException> failure() {
    return failure;
  }
}
