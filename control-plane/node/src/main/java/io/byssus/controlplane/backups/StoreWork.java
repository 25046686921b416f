package io.byssus.controlplane.backups;

import io.byssus.controlplane.namespaces.PartCollector;
import io.byssus.controlplane.state.ControlPlaneState;

/**
 * The parts of a {@link BackupTask} that exist only with an object store. In a new term, the audit
 * finds missing objects again at once, and the weekly scrub finds corrupt ones.
 */
record StoreWork(
    SnapshotTasks tasks,
    StoreHealth health,
    BackupScheduler scheduler,
    StoreAudit audit,
    BackupVerifier verifier,
    LogRecovery recovery,
    ClusterRestore restore,
    StoreFence fence,
    TakeOver takeOver,
    EarlierBackups earlier,
    EarlierBackupList earlierList,
    PartCollector parts) {

  /** Whether a cluster may take snapshots. */
  static boolean isReady(ControlPlaneState state) {
    return state.image().logReady()
        && state.image().shards().size() == state.image().cluster().orElseThrow().getShardCount();
  }
}
