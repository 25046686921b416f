package io.byssus.client;

import io.byssus.client.admin.NamespaceDescription;
import io.byssus.client.admin.NamespaceSwitch;
import io.byssus.client.calls.CallFailure;
import io.byssus.client.calls.Durations;
import io.byssus.client.internal.Failures;
import io.byssus.client.internal.admin.NamespaceCodec;
import io.byssus.clustermap.Threads;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.AbortLoadRequest;
import io.byssus.proto.admin.v1.CommitLoadRequest;
import io.byssus.proto.admin.v1.RenewLoadRequest;
import io.byssus.proto.admin.v1.ReplaceServiceGrpc;
import io.byssus.proto.admin.v1.SwitchProgress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A bulk load that replaces the records of a namespace; see {@link LoadsClient}. Readers see none
 * of its records before {@link #commit}. A background thread renews the load until it is closed.
 */
public final class NamespaceLoad implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(NamespaceLoad.class);
  private static final long MAX_RENEWAL_INTERVAL_MILLIS = 60_000;
  private static final int RENEWALS_PER_PERIOD = 4;
  private static final Duration COMMIT_TIMEOUT = Duration.ofMinutes(10);

  private final ByssusClient client;
  private final Duration deadline;
  private final String namespace;
  private final NamespaceDescription staging;
  private final List<StreamedWriter> writers = new CopyOnWriteArrayList<>();
  private final ScheduledExecutorService renewals = Threads.scheduler("byssus-load-renewal", 1);

  NamespaceLoad(
      ByssusClient client,
      Duration deadline,
      String namespace,
      io.byssus.proto.admin.v1.Namespace staging,
      long keepMillis) {
    this.client = client;
    this.deadline = deadline;
    this.namespace = namespace;
    this.staging = NamespaceCodec.description(staging);
    long interval =
        Math.max(1, Math.min(MAX_RENEWAL_INTERVAL_MILLIS, keepMillis / RENEWALS_PER_PERIOD));
    renewals.scheduleWithFixedDelay(this::renewOrLog, interval, interval, TimeUnit.MILLISECONDS);
  }

  /**
   * The staging namespace. Other processes write to it with {@link Namespace#writer(WriterOptions,
   * int)}, by its name and id.
   */
  public NamespaceDescription staging() {
    return staging;
  }

  /**
   * A writer for the load's records. If it reports a failure to a future or a listener, {@link
   * #commit} fails too.
   */
  public StreamedWriter writer(WriterOptions options) {
    StreamedWriter writer = client.namespace(staging.name()).writer(options, staging.id());
    writers.add(writer);
    return writer;
  }

  /**
   * Renews the load now. After a failed write, this reports why the load has ended.
   *
   * @throws RefusedException with the code {@code NAMESPACE_CHANGED} if the load has been
   *     committed, or can no longer be, for example because another one was committed first
   */
  public void renew() {
    var request =
        RenewLoadRequest.newBuilder().setNamespace(namespace).setStagingId(staging.id()).build();
    client.call(deadline, ReplaceServiceGrpc.getRenewLoadMethod(), request);
  }

  private void renewOrLog() {
    try {
      renew();
    } catch (ByssusClientException e) {
      log.debug("Failed to renew a load: staging={}", staging.name(), e);
    } catch (IllegalStateException clientClosed) {
      suspend();
    }
  }

  /** As {@link #commit(Duration, Consumer)}, with a timeout of 10 minutes. */
  public NamespaceSwitch commit() {
    return commit(COMMIT_TIMEOUT, waitingFor -> {});
  }

  /**
   * Gives the name to the staging namespace, once the replicas have applied its writes. Returns
   * when every running dispatcher uses it. Closes the load's own writers first. The writes of other
   * writers must all have succeeded, because the cluster cannot detect a missing record. After a
   * timeout, the call can be repeated.
   *
   * @param timeout how long to wait for the replicas
   * @param waiting receives what the switch is waiting for, every few seconds
   * @throws RefusedException with the code {@code NAMESPACE_CHANGED} if the load can no longer be
   *     committed
   * @throws DeadlineExceededException if the replicas or the control plane took too long
   */
  public NamespaceSwitch commit(Duration timeout, Consumer<String> waiting) {
    for (StreamedWriter writer : writers) {
      writer.close();
      if (writer.failure().isPresent()) {
        renew();
        throw writer.failure().get();
      }
    }
    long end = client.reads().calls().now() + Durations.nanos(timeout);
    var request =
        CommitLoadRequest.newBuilder().setNamespace(namespace).setStagingId(staging.id()).build();
    while (true) {
      SwitchProgress progress =
          client.call(deadline, ReplaceServiceGrpc.getCommitLoadMethod(), request).getProgress();
      boolean switched = progress.getCurrent().getNamespaceId() == staging.id();
      if (progress.getWaitingFor().isEmpty()) {
        suspend();
        client.reads().directory().forget(namespace);
        if (!switched) {
          throw failure(
              ErrorCode.NAMESPACE_CHANGED,
              "load %d was committed, but namespace '%s' has since been rolled back or replaced"
                  .formatted(staging.id(), namespace));
        }
        return NamespaceCodec.switched(progress, true);
      }
      if (!switched && client.reads().calls().now() - end >= 0) {
        throw failure(
            ErrorCode.DEADLINE_PASSED,
            "namespace '%s' was not replaced within %d s, because %s; see 'byssus admin status'"
                .formatted(namespace, timeout.toSeconds(), progress.getWaitingFor()));
      }
      waiting.accept(progress.getWaitingFor());
    }
  }

  private ByssusClientException failure(ErrorCode code, String message) {
    return Failures.read(CallFailure.local(code, message), client.defaults().requestId());
  }

  /**
   * Stops renewing the load, and keeps its records for {@link LoadsClient#resume}. The cluster
   * deletes them after a day by default. {@link #close} then does nothing.
   */
  public void suspend() {
    renewals.shutdownNow();
  }

  /**
   * Deletes the staging namespace, unless the load was committed or suspended. If that fails, the
   * cluster deletes it when it expires.
   */
  @Override
  public void close() {
    if (renewals.isShutdown()) {
      return;
    }
    suspend();
    var request =
        AbortLoadRequest.newBuilder().setNamespace(namespace).setStagingId(staging.id()).build();
    client.call(deadline, ReplaceServiceGrpc.getAbortLoadMethod(), request);
  }
}
