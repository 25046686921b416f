package io.byssus.client;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.byssus.proto.kv.v1.LoggedWrites;
import io.byssus.proto.kv.v1.MultiWriteRequest;
import io.byssus.proto.kv.v1.StreamedWrite;
import io.byssus.proto.kv.v1.WriteEntry;
import io.byssus.proto.kv.v1.WriteError;
import io.byssus.proto.kv.v1.WriteOptions;
import io.byssus.proto.kv.v1.WriteResponse;
import io.byssus.proto.kv.v1.WriteResult;
import io.byssus.proto.kv.v1.WriteStreamOpened;
import io.byssus.proto.kv.v1.WriteStreamResponse;
import io.byssus.proto.kv.v1.WriterStamp;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** One stream of writes at a fake dispatcher. Holds its caller to the window. */
final class FakeWriteStream {
  private final FakeCluster cluster;
  private final FakeWrites writes;
  private final StreamObserver<WriteStreamResponse> to;
  private final String streamId;
  private int window;

  // Guarded by this.
  private long lastNumber;
  private int unanswered;
  private long unansweredBytes;
  private boolean over;

  FakeWriteStream(
      FakeCluster cluster,
      FakeWrites writes,
      String streamId,
      StreamObserver<WriteStreamResponse> to) {
    this.cluster = cluster;
    this.writes = writes;
    this.streamId = streamId;
    this.to = to;
  }

  /** Serves a {@code MultiWrite} call, which has twice the window. */
  StreamObserver<MultiWriteRequest> multi() {
    return observer(
        request -> {
          open(2 * cluster.windowWrites);
          request.getEntriesList().forEach(this::take);
        });
  }

  private void open(int windowWrites) {
    if (window == 0) {
      window = windowWrites;
      WriteStreamOpened.Builder opened =
          WriteStreamOpened.newBuilder()
              .setWindowWrites(window)
              .setWindowBytes(cluster.windowBytes);
      answer(WriteStreamResponse.newBuilder().setOpened(opened).build());
    }
  }

  private void take(WriteEntry entry) {
    String requestId = streamId;
    for (StreamedWrite write : entry.getWritesList()) {
      requestId = write.getRequestId().isEmpty() ? requestId : write.getRequestId();
      write(entry, write, requestId);
    }
  }

  private void write(WriteEntry open, StreamedWrite write, String requestId) {
    int bytes = write.getSerializedSize() + 256;
    synchronized (this) {
      if (over) {
        return;
      }
      unanswered++;
      if (write.getNumber() <= lastNumber
          || unanswered > window
          || unansweredBytes >= cluster.windowBytes) {
        end(ErrorCode.INVALID_REQUEST);
        return;
      }
      lastNumber = write.getNumber();
      unansweredBytes += bytes;
    }
    WriteOptions options =
        WriteOptions.newBuilder()
            .setNamespaceId(open.getNamespaceId())
            .setAcknowledgement(open.getAcknowledgement())
            .setCriticality(open.getCriticality())
            .setStamp(
                WriterStamp.newBuilder()
                    .setWriterId(open.getWriterId())
                    .setSequence(write.getSequence())
                    .setLowestOpen(write.getLowestOpen())
                    .setAcceptUntilMs(write.getAcceptUntilMs()))
            .build();
    writes.write(
        requestId,
        open.getNamespace(),
        write.getPartitionKey(),
        write.getOperationsList(),
        options,
        new Result(write.getNumber(), bytes));
  }

  private final class Result implements FakeWrites.Reply {
    private final long number;
    private final int bytes;

    Result(long number, int bytes) {
      this.number = number;
      this.bytes = bytes;
    }

    private void result(WriteResult.Builder result) {
      result(WriteStreamResponse.newBuilder().addResults(result));
    }

    private void result(WriteStreamResponse.Builder message) {
      free();
      answer(message.build());
    }

    private void free() {
      synchronized (FakeWriteStream.this) {
        unanswered--;
        unansweredBytes -= bytes;
      }
    }

    @Override
    public void acknowledged(WriteResponse response) {
      boolean more =
          response.getVersion() != 0 || response.hasFailure() || response.getSumsCount() > 0;
      if (more) {
        result(WriteResult.newBuilder().setNumber(number).setResponse(response));
        return;
      }
      result(
          WriteStreamResponse.newBuilder()
              .setLogged(
                  LoggedWrites.newBuilder()
                      .addNumbers(number)
                      .addShards(response.getShard())
                      .addPositions(response.getPosition())
                      .setDispatcherTimeMs(response.getDispatcherTimeMs())));
    }

    @Override
    public void refused(ErrorCode code) {
      result(
          WriteResult.newBuilder()
              .setNumber(number)
              .setError(
                  WriteError.newBuilder()
                      .setDiskFull(cluster.diskFull)
                      .setReason(code.name())
                      .setMessage("as the test asked")));
    }

    @Override
    public void unanswered() {
      // A real dispatcher frees the place at the write's timeout.
      free();
    }

    @Override
    public void stopping() {
      end(ErrorCode.SHUTTING_DOWN);
    }

    @Override
    public void revoked(ErrorCode code) {
      end(
          new ByssusException(
              code, "revoked", List.of(), Map.of(GrpcErrors.INTERRUPTED, "true"), null));
    }

    @Override
    public void broken() {
      synchronized (FakeWriteStream.this) {
        if (!over) {
          over = true;
          to.onError(Status.UNAVAILABLE.withDescription("connection reset").asException());
        }
      }
    }
  }

  private synchronized void answer(WriteStreamResponse response) {
    if (!over) {
      try {
        to.onNext(response);
      } catch (RuntimeException cancelled) {
        over = true;
      }
    }
  }

  private void end(ErrorCode code) {
    end(new ByssusException(code, "as the test asked"));
  }

  private synchronized void end(ByssusException error) {
    if (!over) {
      over = true;
      to.onError(GrpcErrors.toGrpc(error));
    }
  }

  private <Q> StreamObserver<Q> observer(Consumer<Q> messages) {
    return new StreamObserver<>() {
      @Override
      public void onNext(Q message) {
        cluster.streamMessages.incrementAndGet();
        messages.accept(message);
      }

      @Override
      public void onError(Throwable cancelled) {
        cluster.cancelledStreams.incrementAndGet();
        synchronized (FakeWriteStream.this) {
          over = true;
        }
      }

      @Override
      public void onCompleted() {
        throw new AssertionError("the SDK cancels its streams");
      }
    };
  }
}
