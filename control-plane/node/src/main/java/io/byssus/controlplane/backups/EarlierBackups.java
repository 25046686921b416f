package io.byssus.controlplane.backups;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Lineage;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.OperationKind;
import io.byssus.controlplane.state.RestoreRules;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.RestoreEarlierNamespaceRequest;
import io.byssus.proto.internal.v1.Ancestor;
import io.byssus.proto.internal.v1.BackupFile;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.EarlierRestore;
import io.byssus.proto.internal.v1.LineageCommand;
import io.byssus.proto.internal.v1.StoreClaim;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationProgress;
import io.byssus.snapshots.BackupDeletion;
import io.byssus.snapshots.BackupStore;
import io.byssus.snapshots.BackupUrl;
import io.byssus.snapshots.ClaimStore;
import io.byssus.snapshots.DamagedObjectException;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.Progress;
import io.byssus.snapshots.StoreConfig;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Starts the operations on the backups of a cluster's ancestors, and runs their deletion. These
 * backups stay in the ancestors' folders and are not in the catalog, so nothing expires them.
 */
final class EarlierBackups {
  private final LeaderTerm term;
  private final StoreConfig config;
  private final StoreFence fence;
  private final AtomicLong deletedShards = new AtomicLong();
  private volatile long deleting;

  private interface Access<T> {
    T run(BackupStore backups, long number) throws IOException;
  }

  EarlierBackups(LeaderTerm term, StoreConfig config, StoreFence fence) {
    this.term = term;
    this.config = config;
    this.fence = fence;
  }

  Operation verify(String url, boolean deep) {
    String found = access(url, BackupStore::url);
    return start(
        OperationKind.VERIFY_BACKUP.with(Map.of("url", found, "deep", Boolean.toString(deep))));
  }

  Operation delete(String url) {
    String found = access(url, BackupStore::url);
    if (!Lineage.of(term.state().image()).takenOver()) {
      throw new ByssusException(
          ErrorCode.INVALID_REQUEST,
          ("backup %s belongs to the original cluster, which this cluster has not taken over;"
                  + " unless this is a drill, stop the original for good, and run 'byssus admin"
                  + " take-over'")
              .formatted(found));
    }
    return start(OperationKind.DELETE_BACKUP.with(Map.of("url", found)));
  }

  Operation restoreNamespace(RestoreEarlierNamespaceRequest request) {
    EarlierRestore restore =
        access(
            request.getUrl(),
            (backups, number) -> {
              BackupFile file = backups.read(number);
              ClusterImage map = ClusterImage.of(file.getState().getMap());
              return EarlierRestore.newBuilder()
                  .setRequest(request.toBuilder().setUrl(backups.url(number)))
                  .setSource(RestoreRules.source(map, request.getNamespace(), file.getBackup()))
                  .build();
            });
    ControlPlaneState after = submit(LineageCommand.newBuilder().setRestore(restore));
    return RestoreRules.running(after, restore.getRequest()).orElseThrow();
  }

  /** Starts an operation, or returns an equal one that is running. */
  Operation start(Operation asked) {
    return submit(LineageCommand.newBuilder().setStart(asked))
        .operations()
        .running(asked)
        .orElseThrow();
  }

  private ControlPlaneState submit(LineageCommand.Builder command) {
    return term.submit(ControlCommand.newBuilder().setLineage(command));
  }

  /** Opens the store only if the URL names an ancestor's folder. */
  private <T> T access(String url, Access<T> access) {
    BackupUrl parsed = BackupUrl.parse(url);
    Ancestor ancestor =
        Lineage.of(term.state().image()).ancestors().stream()
            .filter(each -> parsed.number().isPresent())
            .filter(each -> each.getClusterId().equals(parsed.clusterId().orElseThrow()))
            .filter(each -> each.getStoreUrl().equals(config.withUrl(parsed.store()).url()))
            .findFirst()
            .orElseThrow(
                () ->
                    ByssusException.invalid(
                        "url",
                        "must name a backup of a cluster from which this one was restored, as"
                            + " 'byssus backup list' shows it; name this cluster's own backups by"
                            + " number"));
    long number = parsed.number().getAsLong();
    try (ObjectStore store = config.withUrl(ancestor.getStoreUrl()).open()) {
      BackupStore backups = new BackupStore(store, ancestor.getClusterId());
      if (!backups.numbers().contains(number)) {
        throw new ByssusException(
            ErrorCode.NOT_FOUND_IN_CLUSTER,
            "there is no backup %s; 'byssus backup list' shows the backups"
                .formatted(backups.url(number)));
      }
      return access.run(backups, number);
    } catch (DamagedObjectException e) {
      throw new ByssusException(ErrorCode.BACKUP_DAMAGED, e.getMessage(), e);
    } catch (IOException e) {
      throw new ByssusException(ErrorCode.STORE_UNAVAILABLE, e.getMessage(), e);
    }
  }

  /** Runs the oldest deletion; for one thread. A new leader starts it again. */
  void turn(ControlPlaneState state) {
    OperationKind.DELETE_BACKUP.running(state).stream()
        .findFirst()
        .ifPresent(operation -> runDeletion(state, operation));
  }

  private void runDeletion(ControlPlaneState state, Operation operation) {
    String url = operation.getArgumentsOrThrow("url");
    BackupUrl parsed = BackupUrl.parse(url);
    String id = parsed.clusterId().orElseThrow();
    deletedShards.set(0);
    deleting = operation.getId();
    Progress running = term.whileRunning(operation);
    try (ObjectStore store = config.withUrl(parsed.store()).open()) {
      BackupDeletion.run(
          new BackupStore(store, id),
          parsed.number().orElseThrow(),
          state.image().shards().size(),
          () -> requireOwnership(store, id),
          shards -> running.advance(deletedShards.addAndGet(shards)));
      term.endOperation(operation, true, "backup " + url + " is deleted", progress(operation));
    } catch (IOException e) {
      // If this member is stopping, the next leader starts the operation again.
      if (!Thread.currentThread().isInterrupted()) {
        term.endOperation(operation, false, e.getMessage(), progress(operation));
      }
    }
  }

  /** An original that reads no claims shows its return only by a new backup. */
  private void requireOwnership(ObjectStore store, String ancestor) throws IOException {
    fence.requireOwnership();
    ClaimStore claims = new ClaimStore(store, ancestor);
    StoreClaim claim = claims.highest().orElse(StoreClaim.getDefaultInstance());
    if (!claims.claimant(claim).equals(term.state().image().clusterId())
        || new BackupStore(store, ancestor).numbers().higher(claim.getLastBackup()) != null) {
      throw new IOException(
          ("%s lacks this cluster's claim, or another cluster has written to it since the"
               + " take-over; stop that cluster for good, and run 'byssus admin take-over' again")
              .formatted(claims.folderUrl()));
    }
  }

  OperationProgress progress(Operation operation) {
    return deleting != operation.getId()
        ? OperationProgress.newBuilder().setStep("waiting for its turn").build()
        : OperationProgress.newBuilder()
            .setUnit("shards")
            .setTotal(term.state().image().shards().size())
            .setDone(deletedShards.get())
            .build();
  }
}
