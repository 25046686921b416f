package io.byssus.client;

import io.byssus.client.admin.NamespaceSwitch;
import io.byssus.client.calls.CallFailure;
import io.byssus.client.internal.Failures;
import io.byssus.client.internal.RequestChecks;
import io.byssus.client.internal.admin.NamespaceCodec;
import io.byssus.client.internal.loads.FileLoad;
import io.byssus.client.internal.loads.LoadCalls;
import io.byssus.model.ByteCount;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.FileLoadServiceGrpc;
import io.byssus.proto.admin.v1.RenewLoadRequest;
import io.byssus.proto.admin.v1.ReplaceServiceGrpc;
import io.byssus.proto.admin.v1.RollBackNamespaceRequest;
import io.byssus.proto.admin.v1.StartFileLoadRequest;
import io.byssus.proto.admin.v1.StartLoadRequest;
import io.byssus.proto.admin.v1.SwitchProgress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * Replaces all records of a namespace atomically, and undoes that. From {@link ByssusClient#loads}.
 * Every method blocks, needs the permission {@code manage} on the namespace, and throws what those
 * of {@link AdminClient} throw.
 *
 * <pre>{@code
 * try (NamespaceLoad load = client.loads().start("prices", LoadOptions.defaults())) {
 *   load.put(Key.of("tea"), "3.20");
 *   load.commit();
 * }
 * }</pre>
 */
public final class LoadsClient {
  /** A smaller table gains too little to pay for each replica's flush and pause at the switch. */
  private static final long MIN_FILE_LOAD_BYTES = 64L * 1024 * 1024;

  /** The leader lists the folder of a load that is resumed. */
  private static final Duration RESUME_TIMEOUT = Duration.ofMinutes(2);

  /** The leader stops waiting for a slow dispatcher after half of this time. */
  private static final Duration ROLLBACK_TIMEOUT = Duration.ofMinutes(1);

  private static final Set<ErrorCode> FILES_UNAVAILABLE =
      Set.of(
          ErrorCode.NO_STORE,
          ErrorCode.FORMAT_NOT_RAISED,
          ErrorCode.NOT_SUPPORTED,
          ErrorCode.OVERLOADED);

  private final ByssusClient client;
  private final Duration deadline;

  LoadsClient(ByssusClient client, Duration deadline) {
    this.client = client;
    this.deadline = deadline;
  }

  /**
   * Starts to load a staging namespace beside a namespace, through the log. Close the load.
   *
   * @throws NamespaceNotFoundException if the namespace does not exist
   * @throws RefusedException with the code {@code NAMESPACE_READ_ONLY} if a definition maintains it
   */
  public NamespaceLoad start(String namespace) {
    RequestChecks.namespaceName(namespace);
    var request = StartLoadRequest.newBuilder().setNamespace(namespace).build();
    var response = client.call(deadline, ReplaceServiceGrpc.getStartLoadMethod(), request);
    return new NamespaceLoad(
        client, deadline, namespace, response.getStaging(), response.getKeepMs(), Optional.empty());
  }

  /**
   * Starts a load on the path that the options select. Add its records with {@link
   * NamespaceLoad#put}, and close it.
   *
   * @throws ByssusClientException as {@link #start(String)} does; with {@link LoadPath#FILES}, also
   *     with the code {@code NO_STORE}, {@code FORMAT_NOT_RAISED} or {@code NOT_SUPPORTED}
   */
  public NamespaceLoad start(String namespace, LoadOptions options) {
    Optional<NamespaceLoad> files = startFromFiles(namespace, options);
    if (files.isPresent() && options.path() == LoadPath.AUTO) {
      long needed =
          Math.min(
              options.expectedBytes().orElse(MIN_FILE_LOAD_BYTES),
              PartUploader.maxSpoolBytes(files.get().uploadTarget()));
      Path spool = options.spoolDirectory();
      if (!Files.isWritable(spool) || spool.toFile().getUsableSpace() < needed) {
        options
            .progress()
            .accept(
                "loading through the log, because the spool directory %s has no room for %s"
                    .formatted(spool, ByteCount.show(needed)));
        files.get().close();
        return start(namespace);
      }
    }
    return files.orElseGet(() -> start(namespace));
  }

  /**
   * As {@link #start(String, LoadOptions)}, for a load whose records other processes upload. It
   * does not check the spool directory, and returns empty instead of using the log.
   */
  public Optional<NamespaceLoad> startFromFiles(String namespace, LoadOptions options) {
    RequestChecks.namespaceName(namespace);
    boolean forced = options.path() == LoadPath.FILES;
    if (!forced && (options.path() == LoadPath.LOG || !isLarge(namespace, options))) {
      return Optional.empty();
    }
    try {
      var request = StartFileLoadRequest.newBuilder().setNamespace(namespace);
      return Optional.of(fromFiles(request, deadline, options));
    } catch (ByssusClientException e) {
      if (forced || !FILES_UNAVAILABLE.contains(e.code())) {
        throw e;
      }
      options.progress().accept("loading through the log, because " + e.getMessage());
      return Optional.empty();
    }
  }

  private boolean isLarge(String namespace, LoadOptions options) {
    if (options.expectedBytes().isPresent()) {
      return options.expectedBytes().getAsLong() >= MIN_FILE_LOAD_BYTES;
    }
    return client
        .admin()
        .describeNamespace(namespace)
        .sizes()
        .filter(sizes -> sizes.recordsEstimate() > 0 && sizes.diskBytes() < MIN_FILE_LOAD_BYTES)
        .isEmpty();
  }

  /**
   * Continues a load that {@linkplain NamespaceLoad#usesFiles uses files}. Put all its records
   * again: if they come in the same order, the parts that are in the store are not uploaded again.
   *
   * @throws RefusedException as {@link #resume} does
   */
  public NamespaceLoad resumeFiles(String namespace, int stagingId, LoadOptions options) {
    RequestChecks.namespaceName(namespace);
    if (stagingId == 0) {
      throw new IllegalArgumentException("stagingId must not be 0");
    }
    var request = StartFileLoadRequest.newBuilder().setNamespace(namespace).setStagingId(stagingId);
    return fromFiles(request.setListParts(true), RESUME_TIMEOUT, options);
  }

  private NamespaceLoad fromFiles(
      StartFileLoadRequest.Builder request, Duration timeout, LoadOptions options) {
    String namespace = request.getNamespace();
    var response =
        client.call(timeout, FileLoadServiceGrpc.getStartFileLoadMethod(), request.build());
    LoadCalls calls = calls(options);
    var files =
        Optional.of(
            new FileLoad(
                calls,
                namespace,
                response,
                options,
                (target, stored) ->
                    new PartUploader(calls, target, options.spoolDirectory(), stored)));
    return new NamespaceLoad(
        client, deadline, namespace, response.getStaging(), response.getKeepMs(), files);
  }

  /** An uploader for a load from files that another process has started. Close it. */
  public PartUploader uploader(UploadTarget target, LoadOptions options) {
    return new PartUploader(calls(options), target, options.spoolDirectory(), Set.of());
  }

  private LoadCalls calls(LoadOptions options) {
    return new LoadCalls(client.reads().calls(), client.defaults().requestId(), options.progress());
  }

  /**
   * Continues a load through the log that was {@linkplain NamespaceLoad#suspend suspended}, or
   * whose process ended.
   *
   * @throws RefusedException with the code {@code NAMESPACE_CHANGED} if it has been committed, or
   *     can no longer be
   */
  public NamespaceLoad resume(String namespace, int stagingId) {
    RequestChecks.namespaceName(namespace);
    var request =
        RenewLoadRequest.newBuilder().setNamespace(namespace).setStagingId(stagingId).build();
    var response = client.call(deadline, ReplaceServiceGrpc.getRenewLoadMethod(), request);
    return new NamespaceLoad(
        client, deadline, namespace, response.getStaging(), response.getKeepMs(), Optional.empty());
  }

  /**
   * Undoes the last replace of a namespace. Repeating the call changes nothing. Returns when every
   * running dispatcher uses the previous records.
   *
   * @throws NamespaceNotFoundException if no previous namespace is kept
   * @throws DeadlineExceededException if the rollback was made, but a shard has not recorded it
   */
  public NamespaceSwitch rollBack(String namespace) {
    return rollBack(namespace, 0);
  }

  /**
   * Gives the name to the previous namespace, which must have this id. Also undoes a rollback.
   *
   * @throws NamespaceNotFoundException if neither the previous nor the current namespace has the id
   */
  public NamespaceSwitch rollBack(String namespace, int toId) {
    RequestChecks.namespaceName(namespace);
    var method = ReplaceServiceGrpc.getRollBackNamespaceMethod();
    var request = RollBackNamespaceRequest.newBuilder().setNamespace(namespace).setToId(toId);
    var response = client.call(deadline, method, request.build());
    long end = client.reads().calls().now() + ROLLBACK_TIMEOUT.toNanos();
    // The leader holds each call for a while.
    SwitchProgress progress = response.getProgress();
    while (!progress.getWaitingFor().isEmpty()) {
      if (client.reads().calls().now() - end >= 0) {
        String message =
            "namespace '%s' was rolled back, but that was not confirmed, because %s; see 'byssus status'"
                .formatted(namespace, progress.getWaitingFor());
        throw Failures.read(
            CallFailure.local(ErrorCode.DEADLINE_PASSED, message), client.defaults().requestId());
      }
      progress = client.call(deadline, method, request.setWaitOnly(true).build()).getProgress();
    }
    client.reads().directory().forget(namespace);
    return NamespaceCodec.switched(response.getProgress(), response.getChanged());
  }
}
