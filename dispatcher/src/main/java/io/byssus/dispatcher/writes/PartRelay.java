package io.byssus.dispatcher.writes;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.byssus.model.parts.BlockHeader;
import io.byssus.model.parts.InvalidPartException;
import io.byssus.proto.admin.v1.PartHeader;
import io.byssus.proto.admin.v1.UploadPartRequest;
import io.byssus.proto.admin.v1.UploadPartResponse;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.PartServiceGrpc;
import io.byssus.runtime.Rpcs;
import io.byssus.runtime.access.CallerName;
import io.byssus.runtime.quotas.QuotaGate;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Forwards one part from a loader to a server. It requests the next block only when the previous
 * one is paid for and the server has room, so it holds one block and never blocks a thread.
 */
final class PartRelay implements StreamObserver<UploadPartRequest> {
  /** An upload fails after one or two such periods without a message, unless a quota delays it. */
  private static final Duration STALL_TIMEOUT = Duration.ofMinutes(2);

  private final PartUploads uploads;
  private final QuotaGate quotas;
  private final ServerCallStreamObserver<UploadPartResponse> loader;
  private final String caller = CallerName.current();

  // Guarded by this.
  private PartHeader header;
  private ClientCall<UploadPartRequest, UploadPartResponse> server;
  private Future<?> stallCheck;
  private boolean advanced;
  private boolean paying;
  private boolean requested = true;
  private boolean ended;

  PartRelay(
      PartUploads uploads, QuotaGate quotas, ServerCallStreamObserver<UploadPartResponse> loader) {
    this.uploads = uploads;
    this.quotas = quotas;
    this.loader = loader;
  }

  synchronized PartRelay start(ScheduledExecutorService timer) {
    long period = STALL_TIMEOUT.toMillis();
    stallCheck =
        timer.scheduleWithFixedDelay(this::checkStall, period, period, TimeUnit.MILLISECONDS);
    loader.disableAutoRequest();
    loader.setOnCancelHandler(this::end);
    // Also if an interceptor ends the call, as after a denial.
    loader.setOnCloseHandler(this::end);
    loader.request(1);
    return this;
  }

  @Override
  public void onNext(UploadPartRequest request) {
    try {
      NamespaceEntry staging = forward(request);
      quotas.goOn(staging, caller, units(request)).whenComplete((paid, failure) -> paid(failure));
    } catch (ByssusException e) {
      fail(e);
    }
  }

  private synchronized NamespaceEntry forward(UploadPartRequest request) {
    if (request.hasHeader() != (header == null)
        || request.hasHeader() != request.getBlock().isEmpty()) {
      throw ByssusException.invalid(
          "header", "must be alone in the first message, and each later one must have a block");
    }
    header = header == null ? request.getHeader() : header;
    NamespaceEntry staging = uploads.staging(header);
    advanced = true;
    paying = true;
    requested = false;
    if (ended) {
      return staging;
    }
    if (server == null) {
      var call =
          uploads.nextServer().newCall(PartServiceGrpc.getStorePartMethod(), CallOptions.DEFAULT);
      uploads.admit();
      server = call;
      server.start(new ServerListener(), new Metadata());
      server.request(1);
    }
    if (!ended) {
      server.sendMessage(request);
    }
    return staging;
  }

  /** Replicas reject a block whose header understates its content. */
  private static long units(UploadPartRequest request) {
    if (request.hasHeader()) {
      return 1;
    }
    try {
      BlockHeader block = BlockHeader.of(request.getBlock());
      return Math.max(block.records(), QuotaGate.writeUnits(block.rawBytes()));
    } catch (InvalidPartException e) {
      throw ByssusException.invalid("block", "is invalid: " + e.getMessage());
    }
  }

  private synchronized void paid(Throwable failure) {
    paying = false;
    advanced = true;
    if (failure != null) {
      fail(failure);
    }
    requestNext();
  }

  private synchronized void requestNext() {
    if (!ended && !paying && !requested && server.isReady()) {
      requested = true;
      loader.request(1);
    }
  }

  @Override
  public synchronized void onCompleted() {
    if (server == null) {
      fail(ByssusException.invalid("header", "is required"));
    } else if (!ended) {
      server.halfClose();
    }
  }

  @Override
  public void onError(Throwable cancellation) {
    end();
  }

  private synchronized void checkStall() {
    if (!advanced && !paying) {
      fail(
          new ByssusException(
              ErrorCode.DEADLINE_PASSED,
              "the upload of a part has made no progress for " + STALL_TIMEOUT.toSeconds() + " s"));
    }
    advanced = false;
  }

  private synchronized void fail(Throwable failure) {
    if (end()) {
      loader.onError(Rpcs.toGrpc(failure));
    }
  }

  /** Returns whether the upload was still open. */
  private synchronized boolean end() {
    if (ended) {
      return false;
    }
    ended = true;
    stallCheck.cancel(false);
    if (server != null) {
      uploads.release();
      server.cancel("the upload has ended", null);
    }
    return true;
  }

  private final class ServerListener extends ClientCall.Listener<UploadPartResponse> {
    @Override
    public void onReady() {
      requestNext();
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      synchronized (PartRelay.this) {
        if (!status.isOk()) {
          fail(GrpcErrors.fromGrpc(status.asRuntimeException(trailers), ErrorCode.NO_REPLICA));
        } else if (end()) {
          loader.onNext(UploadPartResponse.getDefaultInstance());
          loader.onCompleted();
        }
      }
    }
  }
}
