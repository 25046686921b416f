package io.byssus.server.restore;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.clustermap.Threads;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.internal.v1.OperationReport;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationProgress;
import io.byssus.runtime.AssignedTasks;
import io.byssus.runtime.HostedOperation;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.StoreConfig;
import io.byssus.storage.NodeStorage;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Runs the {@code restore-namespace} operations that the control plane assigns to this server. They
 * run one at a time, which bounds their disk and memory use. Without a restore, the host has no
 * thread and no connection. Thread-safe.
 */
public final class RestoreHost implements AutoCloseable {
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);
  private static final OperationProgress QUEUED =
      OperationProgress.newBuilder().setStep("waiting for its turn on the server").build();

  private final NamespaceRestore.Dependencies dependencies;
  private final ExecutorService thread = Threads.pool("restore", 1);
  private final AssignedTasks<Operation, Hosted> hosted =
      new AssignedTasks<>(Operation::getId, this::start, one -> one.operation.cancel());

  private record Hosted(NamespaceRestore restore, HostedOperation operation) {}

  /**
   * Creates the host, which must be closed before {@code storage} and {@code store}.
   *
   * @param workDirectory is deleted now and after every restore, so nothing else may use it
   * @param tls the certificates with which restores connect to dispatchers; empty for plaintext
   * @param room the bytes that fit on the disk above its {@code min-free-disk}
   */
  public RestoreHost(
      Path workDirectory,
      Supplier<ClusterImage> map,
      ControlPlaneClient controlPlane,
      Optional<Path> tls,
      Optional<ObjectStore> store,
      Optional<StoreConfig> storeConfig,
      KafkaClients kafka,
      NodeStorage storage,
      LongSupplier room) {
    dependencies =
        new NamespaceRestore.Dependencies(
            workDirectory,
            map,
            controlPlane,
            tls,
            store,
            storeConfig,
            kafka,
            storage,
            room,
            Clock.systemUTC());
    WorkDirectory.deleteQuietly(workDirectory);
  }

  /** Adds the state of each restore to a heartbeat. */
  public synchronized void report(HeartbeatRequest.Builder heartbeat) {
    for (Hosted one : hosted.all()) {
      OperationReport report = one.operation.report();
      heartbeat.addOperations(
          report.hasProgress() ? report : report.toBuilder().setProgress(QUEUED).build());
      one.restore.damagedObject().ifPresent(heartbeat::addDamagedObjects);
    }
  }

  /** Starts the restores of a heartbeat response, and cancels all others. Does not block. */
  public synchronized void answered(HeartbeatResponse response) {
    if (!thread.isShutdown()) {
      hosted.assign(response.getOperationsList());
    }
  }

  private Optional<Hosted> start(Operation operation) {
    if (!operation.getKind().equals(RestoreRequest.KIND)) {
      return Optional.empty();
    }
    NamespaceRestore restore = new NamespaceRestore(dependencies, operation);
    return Optional.of(new Hosted(restore, HostedOperation.start(operation, thread, restore::run)));
  }

  /** Stops all restores without failing them; the control plane assigns them again. */
  @Override
  public void close() {
    synchronized (this) {
      hosted.all().forEach(one -> one.operation.cancel());
      thread.shutdown();
    }
    Threads.drain("restore", thread, CLOSE_TIMEOUT);
  }
}
