package io.byssus.controlplane.backups;

import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.OperationKind;
import io.byssus.controlplane.state.StoreOperations;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationProgress;
import io.byssus.snapshots.BackupStore;
import io.byssus.snapshots.BackupUrl;
import io.byssus.snapshots.BackupVerification;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.StoreConfig;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Runs the operations that verify a backup, one at a time. A new leader starts each again. */
final class BackupVerifier {
  private final LeaderTerm term;
  private final ObjectStore store;
  private final StoreConfig config;
  private final StoreHealth health;
  private final Map<Long, BackupVerification> running = new ConcurrentHashMap<>();

  BackupVerifier(LeaderTerm term, ObjectStore store, StoreConfig config, StoreHealth health) {
    this.term = term;
    this.store = store;
    this.config = config;
    this.health = health;
  }

  void turn(ControlPlaneState state) {
    OperationKind.VERIFY_BACKUP.running(state).stream()
        .findFirst()
        .ifPresent(operation -> verify(state, operation));
  }

  private void verify(ControlPlaneState state, Operation operation) {
    if (operation.containsArguments("url")) {
      BackupUrl url = BackupUrl.parse(operation.getArgumentsOrThrow("url"));
      try (ObjectStore other = config.withUrl(url.store()).open()) {
        BackupStore backups = new BackupStore(other, url.clusterId().orElseThrow());
        // An ancestor's objects have the same names as this cluster's copies of them.
        verify(operation, backups, url.number().orElseThrow(), new StoreHealth());
      }
    } else {
      BackupStore backups = new BackupStore(store, state.image().clusterId());
      verify(operation, backups, StoreOperations.number(operation, "number"), health);
    }
  }

  private void verify(Operation operation, BackupStore backups, long number, StoreHealth findings) {
    BackupVerification verification =
        new BackupVerification(
            backups, number, Boolean.parseBoolean(operation.getArgumentsOrThrow("deep")));
    running.put(operation.getId(), verification);
    try {
      boolean intact =
          verification.run(term.whileRunning(operation).limitedTo(config.bytesPerSecond()));
      // The audit then has each damaged snapshot replaced.
      verification
          .damagedShards()
          .forEach(
              (shard, damage) -> findings.reported(shard, damage.object(), damage.isCorrupt()));
      if (!intact && verification.damagedShards().isEmpty()) {
        findings.backupDamaged(number, verification.problems().get(0));
      }
      term.endOperation(operation, intact, verification.summary(), verification.progress());
    } catch (IOException e) {
      // If this member is stopping, the next leader starts the operation again.
      if (!Thread.currentThread().isInterrupted() && !(e instanceof InterruptedIOException)) {
        term.endOperation(
            operation,
            false,
            e.getMessage() + "; verify again when the store is available",
            verification.progress());
      }
    } finally {
      running.remove(operation.getId());
    }
  }

  OperationProgress progress(Operation operation) {
    BackupVerification verification = running.get(operation.getId());
    return verification == null
        ? OperationProgress.newBuilder().setStep("waiting for its turn").build()
        : verification.progress();
  }
}
