package io.byssus.dispatcher.writes;

import io.byssus.definitions.family.StreamHost;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.kv.v1.MultiWriteRequest;
import io.byssus.proto.kv.v1.WriteStreamRequest;
import io.byssus.proto.kv.v1.WriteStreamResponse;
import io.byssus.runtime.Await;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts write streams up to a limit, and ends them when the dispatcher stops. */
public final class WriteStreamHost implements StreamHost, AutoCloseable {
  /** Every SDK client that has written within a minute has one. The budget bounds their memory. */
  public static final int MAX_STREAMS = 16_384;

  private static final Logger log = LoggerFactory.getLogger(WriteStreamHost.class);
  private static final Duration END_LIMIT = Duration.ofSeconds(8);
  private static final Duration END_POLL = Duration.ofMillis(10);

  private final WriteParts parts;
  private final Set<WriteStream<?>> streams = new HashSet<>();
  private boolean stopping;

  /** Starts without streams. */
  public WriteStreamHost(WriteParts parts) {
    this.parts = parts;
  }

  /**
   * Accepts a {@code WriteStream} call while it is being set up.
   *
   * @throws ByssusException SHUTTING_DOWN, OVERLOADED
   */
  public StreamObserver<WriteStreamRequest> openForNamespace(
      ServerCallStreamObserver<WriteStreamResponse> caller) {
    return start(new NamespaceWriteStream(parts, caller, this::gone));
  }

  /** The same for a {@code MultiWrite} call. */
  public StreamObserver<MultiWriteRequest> openMulti(
      ServerCallStreamObserver<WriteStreamResponse> caller) {
    return start(new MultiWriteStream(parts, caller, this::gone));
  }

  private <Q> StreamObserver<Q> start(WriteStream<Q> stream) {
    synchronized (streams) {
      if (stopping) {
        throw stopping();
      }
      if (streams.size() >= MAX_STREAMS) {
        throw new ByssusException(
            ErrorCode.OVERLOADED, MAX_STREAMS + " write streams are open, which is the limit");
      }
      streams.add(stream);
    }
    stream.start();
    return stream;
  }

  /** How many streams are open. */
  public int open() {
    synchronized (streams) {
      return streams.size();
    }
  }

  private void gone(WriteStream<?> stream) {
    synchronized (streams) {
      streams.remove(stream);
    }
  }

  private List<WriteStream<?>> all() {
    synchronized (streams) {
      return List.copyOf(streams);
    }
  }

  private static ByssusException stopping() {
    return new ByssusException(ErrorCode.SHUTTING_DOWN, "the dispatcher is stopping");
  }

  @Override
  public void endStreams(ByssusException reason) {
    all().forEach(stream -> stream.end(Optional.of(reason)));
  }

  /** Takes no more writes, and ends the streams when those under way have their results. */
  @Override
  public void close() throws InterruptedException {
    synchronized (streams) {
      stopping = true;
    }
    endStreams(stopping());
    if (!Await.until(END_LIMIT, END_POLL, () -> open() == 0)) {
      log.warn("Write streams aborted by shutdown: open={}", open());
    }
  }
}
