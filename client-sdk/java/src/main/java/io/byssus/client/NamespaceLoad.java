package io.byssus.client;

import io.byssus.client.admin.NamespaceDescription;
import io.byssus.client.admin.NamespaceSwitch;
import io.byssus.client.calls.CallFailure;
import io.byssus.client.calls.Durations;
import io.byssus.client.internal.Failures;
import io.byssus.client.internal.admin.NamespaceCodec;
import io.byssus.client.internal.loads.FileLoad;
import io.byssus.clustermap.Threads;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.AbortLoadRequest;
import io.byssus.proto.admin.v1.CommitFileLoadResponse;
import io.byssus.proto.admin.v1.CommitLoadRequest;
import io.byssus.proto.admin.v1.FileLoadServiceGrpc;
import io.byssus.proto.admin.v1.RenewLoadRequest;
import io.byssus.proto.admin.v1.ReplaceServiceGrpc;
import io.byssus.proto.admin.v1.SwitchProgress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A bulk load that replaces the records of a namespace; see {@link LoadsClient}. Readers see none
 * of its records before {@link #commit}. A background thread renews the load until it is closed.
 * {@link #put}, {@link #addParts} and {@link #commit} are for one thread at a time.
 */
public final class NamespaceLoad implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(NamespaceLoad.class);
  private static final long MAX_RENEWAL_INTERVAL_MILLIS = 60_000;
  private static final int RENEWALS_PER_PERIOD = 4;

  /** The renewals of a load from files carry its progress. */
  private static final long FILE_RENEWAL_INTERVAL_MILLIS = 5_000;

  private static final Duration COMMIT_TIMEOUT = Duration.ofMinutes(10);

  /** A build can wait in line behind that of another load. */
  private static final Duration FILE_COMMIT_TIMEOUT = Duration.ofHours(1);

  private final ByssusClient client;
  private final Duration deadline;
  private final String namespace;
  private final NamespaceDescription staging;
  private final List<StreamedWriter> writers = new CopyOnWriteArrayList<>();
  private final ScheduledExecutorService renewals = Threads.scheduler("byssus-load-renewal", 1);
  private final Optional<FileLoad> files;
  private StreamedWriter ownWriter;
  private boolean discardWrites;

  NamespaceLoad(
      ByssusClient client,
      Duration deadline,
      String namespace,
      io.byssus.proto.admin.v1.Namespace staging,
      long keepMillis,
      Optional<FileLoad> files) {
    this.files = files;
    this.client = client;
    this.deadline = deadline;
    this.namespace = namespace;
    this.staging = NamespaceCodec.description(staging);
    long longest = files.isPresent() ? FILE_RENEWAL_INTERVAL_MILLIS : MAX_RENEWAL_INTERVAL_MILLIS;
    long interval = Math.max(1, Math.min(longest, keepMillis / RENEWALS_PER_PERIOD));
    renewals.scheduleWithFixedDelay(this::renewOrLog, interval, interval, TimeUnit.MILLISECONDS);
  }

  /**
   * The staging namespace. Other processes write to it with {@link Namespace#writer(WriterOptions,
   * int)}, by its name and id, unless the load {@link #usesFiles}.
   */
  public NamespaceDescription staging() {
    return staging;
  }

  /**
   * A writer for the load's records. If it reports a failure to a future or a listener, {@link
   * #commit} fails too.
   *
   * @throws IllegalStateException if the load {@link #usesFiles}
   */
  public StreamedWriter writer(WriterOptions options) {
    if (usesFiles()) {
      throw new IllegalStateException("a load from files has no writer; use put");
    }
    StreamedWriter writer = client.namespace(staging.name()).writer(options, staging.id());
    writers.add(writer);
    return writer;
  }

  /** Whether the records pass through the object store instead of the log. */
  public boolean usesFiles() {
    return files.isPresent();
  }

  /** Adds a record with a text value and the default options. */
  public void put(Key key, String value) {
    put(key, value.getBytes(StandardCharsets.UTF_8), OperationOptions.defaults());
  }

  /**
   * Adds a record, on either path, and may block. Among records with the same key, the namespace's
   * conflict rule decides. If a record is lost, a later call or {@link #commit} fails.
   *
   * @param options the version and the lifetime, without a condition
   * @throws InvalidRequestException if the record breaks a limit
   * @throws java.io.UncheckedIOException if the spool directory cannot be written
   */
  public void put(Key key, byte[] value, OperationOptions options) {
    if (files.isPresent()) {
      explained(() -> files.get().uploader().put(key, value, options));
      return;
    }
    ownWriter = ownWriter == null ? writer(WriterOptions.defaults()) : ownWriter;
    requireNoFailure(ownWriter);
    ownWriter.put(key, value, options, (result, failure) -> {});
  }

  /** Waits until the cluster has stored every record that was {@linkplain #put put}. */
  public void flush() {
    files.filter(FileLoad::isUploading).ifPresent(load -> explained(load::flush));
    if (ownWriter != null) {
      ownWriter.flush();
      requireNoFailure(ownWriter);
    }
  }

  /** A refused upload does not show why the load has ended, but a renewal does. */
  private void explained(Runnable upload) {
    try {
      upload.run();
    } catch (RefusedException e) {
      renew();
      throw e;
    }
  }

  private void requireNoFailure(StreamedWriter writer) {
    if (writer.failure().isPresent()) {
      renew();
      throw writer.failure().get();
    }
  }

  /**
   * What other processes need to upload records for this load.
   *
   * @throws IllegalStateException unless the load {@link #usesFiles}
   */
  public UploadTarget uploadTarget() {
    return requireFiles().target();
  }

  /**
   * Adds the parts of another process's {@link PartUploader}. Under {@code LOG_ORDER}, the records
   * of later parts win, and those of {@link #put} come last.
   *
   * @throws IllegalStateException unless the load {@link #usesFiles}
   */
  public void addParts(List<UploadedPart> parts) {
    requireFiles().add(parts);
  }

  private FileLoad requireFiles() {
    return files.orElseThrow(() -> new IllegalStateException("the load passes through the log"));
  }

  /**
   * Lets a load from files estimate the time left for its upload.
   *
   * @param fraction returns how much of the input has been read, from 0 to 1, on another thread
   */
  public void trackInput(DoubleSupplier fraction) {
    files.ifPresent(load -> load.trackInput(fraction));
  }

  /**
   * Renews the load now. After a failed write, this reports why the load has ended.
   *
   * @throws RefusedException with the code {@code NAMESPACE_CHANGED} if the load has been
   *     committed, or can no longer be, for example because another one was committed first
   */
  public void renew() {
    if (files.isPresent()) {
      var method = FileLoadServiceGrpc.getStartFileLoadMethod();
      String step = client.call(deadline, method, files.get().renewal()).getWork().getStep();
      if (files.get().isUploading()) {
        files.get().options().progress().accept(step);
      }
      return;
    }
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

  /**
   * Lets {@link #commit} replace the namespace even if it has received writes since the load
   * started. Those writes remain only in the previous table. Can follow a commit that they failed.
   */
  public void discardWrites() {
    discardWrites = true;
  }

  /** As {@link #commit(Consumer)}, without a report. */
  public NamespaceSwitch commit() {
    return commit(waitingFor -> {});
  }

  /** As {@link #commit(Duration, Consumer)}, with a timeout of 10 minutes, or 1 hour for files. */
  public NamespaceSwitch commit(Consumer<String> waiting) {
    return commit(usesFiles() ? FILE_COMMIT_TIMEOUT : COMMIT_TIMEOUT, waiting);
  }

  /**
   * Gives the name to the staging namespace, once the replicas have applied its writes. Returns
   * when every running dispatcher uses it. Closes the load's own writers first. The writes of other
   * writers must all have succeeded, because the cluster cannot detect a missing record. After a
   * timeout, the call can be repeated.
   *
   * @param timeout how long to wait for the replicas. For a load from files, it starts again with
   *     each percent that they have built
   * @param waiting receives what the switch is waiting for, every few seconds
   * @throws RefusedException with the code {@code NAMESPACE_CHANGED} if the load can no longer be
   *     committed, or if the namespace has received writes; see {@link #discardWrites}
   * @throws DeadlineExceededException if the replicas or the control plane took too long
   */
  public NamespaceSwitch commit(Duration timeout, Consumer<String> waiting) {
    for (StreamedWriter writer : writers) {
      writer.close();
      requireNoFailure(writer);
    }
    files.filter(FileLoad::isUploading).ifPresent(load -> explained(load::flush));
    long end = client.reads().calls().now() + Durations.nanos(timeout);
    long built = 0;
    boolean switched = false;
    while (true) {
      CommitFileLoadResponse response =
          files.map(load -> load.commit(discardWrites)).orElseGet(this::commitWrites);
      SwitchProgress progress = response.getProgress();
      boolean switchedBefore = switched;
      switched = progress.getCurrent().getNamespaceId() == staging.id();
      if (response.getWork().getDone() > built || switched != switchedBefore) {
        built = response.getWork().getDone();
        end = client.reads().calls().now() + Durations.nanos(timeout);
      }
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
      if (client.reads().calls().now() - end >= 0) {
        throw failure(
            ErrorCode.DEADLINE_PASSED,
            "namespace '%s' %s within %d s, because %s; see 'byssus status'"
                .formatted(
                    namespace,
                    switched ? "was replaced, but that was not confirmed" : "was not replaced",
                    timeout.toSeconds(),
                    progress.getWaitingFor()));
      }
      waiting.accept(response.hasWork() ? response.getWork().getStep() : progress.getWaitingFor());
    }
  }

  private CommitFileLoadResponse commitWrites() {
    var request =
        CommitLoadRequest.newBuilder()
            .setNamespace(namespace)
            .setStagingId(staging.id())
            .setDiscardWrites(discardWrites)
            .build();
    var response = client.call(deadline, ReplaceServiceGrpc.getCommitLoadMethod(), request);
    return CommitFileLoadResponse.newBuilder().setProgress(response.getProgress()).build();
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
    files.ifPresent(FileLoad::close);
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
