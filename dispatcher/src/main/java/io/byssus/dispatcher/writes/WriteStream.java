package io.byssus.dispatcher.writes;

import com.google.protobuf.ByteString;
import io.byssus.clustermap.reads.CallDeadline;
import io.byssus.model.ByssusException;
import io.byssus.model.Stamps;
import io.byssus.proto.kv.v1.StreamedWrite;
import io.byssus.proto.kv.v1.WriteEntry;
import io.byssus.proto.kv.v1.WriteStreamOpened;
import io.byssus.proto.kv.v1.WriteStreamResponse;
import io.byssus.runtime.RequestId;
import io.byssus.runtime.quotas.QuotaGate;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * One stream of writes: keeps its window, and ends it. Subclasses turn the messages of their RPC
 * into entries.
 *
 * <p>The window counts every write from its arrival until its result has been sent. The next
 * message is requested from gRPC only while there is room. So a caller that sends too much, or
 * reads no results, is held back by its connection, and costs no more than the window and one
 * message.
 */
abstract class WriteStream<Q> implements StreamObserver<Q> {
  /** The window of one namespace: enough for large batches in each shard. */
  static final int WINDOW_WRITES = 16_384;

  /** The same in bytes: two of the largest batches. */
  static final long WINDOW_BYTES = 8L * 1024 * 1024;

  /** The timeout of an entry that has none. */
  static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

  /** The approximate memory of a write beside its message. */
  private static final int WRITE_OVERHEAD_BYTES = 256;

  final WriteParts parts;
  final StreamResults results;
  private final ServerCallStreamObserver<WriteStreamResponse> caller;
  private final Consumer<WriteStream<?>> gone;
  private final StreamWrites writes;
  private final int windowWrites;
  private final long windowBytes;
  private final String requestId = RequestId.current().orElse("");
  private long lastNumber;
  private boolean numbered;

  private final Object lock = new Object();
  private int heldWrites;
  private long heldBytes;

  /**
   * The part of {@link #heldBytes} that counts for the caller's share. Results are sent in sums, so
   * this assumes that the writes to namespaces without a quota end first.
   */
  private long attributedBytes;

  private boolean asked;
  private boolean receiving;
  private boolean over;
  private Optional<Ending> ending = Optional.empty();

  /** Why no more writes are taken; without an error, the caller has sent its last. */
  private record Ending(Optional<ByssusException> error) {}

  /**
   * Creates a stream that is not open yet. Must be called while the call is being set up.
   *
   * @param windows the size of the window, in windows of one namespace
   * @param gone called once, when the stream has ended
   */
  WriteStream(
      WriteParts parts,
      ServerCallStreamObserver<WriteStreamResponse> caller,
      int windows,
      Consumer<WriteStream<?>> gone) {
    this.parts = parts;
    this.caller = caller;
    this.gone = gone;
    this.windowWrites = windows * WINDOW_WRITES;
    this.windowBytes = windows * WINDOW_BYTES;
    this.results =
        new StreamResults(caller, parts.sendings.get(), parts.clock, this::openWrites, this::sent);
    this.writes = new StreamWrites(parts, results, true);
    caller.disableAutoRequest();
    caller.setOnReadyHandler(results::send);
    caller.setOnCancelHandler(this::free);
    caller.setOnCloseHandler(this::free);
  }

  /**
   * Takes a message. The next is requested when the future completes; a failure ends the stream.
   */
  abstract CompletableFuture<Void> receive(Q message);

  /** Requests the first message. */
  void start() {
    askForMore();
  }

  @Override
  public void onNext(Q message) {
    synchronized (lock) {
      asked = false;
      if (ending.isPresent() || over) {
        return;
      }
      // Keeps the stream from ending before the writes of this message have their results.
      receiving = true;
    }
    try {
      receive(message).whenComplete((done, failure) -> received(failure));
    } catch (RuntimeException e) {
      received(e);
    }
  }

  private void received(Throwable failure) {
    if (failure != null) {
      end(Optional.of(WriteAnswers.error(failure)));
    }
    synchronized (lock) {
      receiving = false;
    }
    askForMore();
    endIfIdle();
  }

  /** The part of the first response that all streams share. */
  WriteStreamOpened.Builder opened() {
    return WriteStreamOpened.newBuilder()
        .setWindowWrites(windowWrites)
        .setWindowBytes(windowBytes)
        .setDispatcherTimeMs(parts.clock.millis());
  }

  /** Checks the count and the numbers of the writes of a message, before any of them is taken. */
  void checkNumbers(List<WriteEntry> message) {
    int count = message.stream().mapToInt(WriteEntry::getWritesCount).sum();
    if (count > windowWrites) {
      throw ByssusException.invalid(
          "writes", "has " + count + " entries in one message; the limit is " + windowWrites);
    }
    for (WriteEntry entry : message) {
      for (StreamedWrite write : entry.getWritesList()) {
        if (numbered && Long.compareUnsigned(write.getNumber(), lastNumber) <= 0) {
          throw ByssusException.invalid(
              "writes.number",
              "is "
                  + Long.toUnsignedString(write.getNumber())
                  + " after "
                  + Long.toUnsignedString(lastNumber)
                  + "; write numbers must increase");
        }
        numbered = true;
        lastNumber = write.getNumber();
      }
    }
  }

  /**
   * Takes the writes of an entry whose terms are checked.
   *
   * @param chunkUnits the writes pass the quota in chunks of about this many units
   */
  void take(WriteEntry entry, long chunkUnits) {
    long bytes = 0;
    for (StreamedWrite write : entry.getWritesList()) {
      bytes += bytes(write);
    }
    try {
      if (!hold(entry, bytes)) {
        return;
      }
    } catch (ByssusException e) {
      refuse(entry, e);
      return;
    }
    long millis = Integer.toUnsignedLong(entry.getTimeoutMs());
    CallDeadline deadline =
        CallDeadline.after(
            millis == 0 ? DEFAULT_TIMEOUT : Duration.ofMillis(millis), parts.nanoTime);
    OpenEntry.Queue queue = new OpenEntry.Queue(entry.getNamespace(), entry.getBulk());
    OpenEntry chunk = new OpenEntry(writes, queue, entry.getNamespaceId(), deadline);
    long chunked = 0;
    String id = requestId;
    for (StreamedWrite write : entry.getWritesList()) {
      if (chunked >= chunkUnits) {
        writes.take(chunk);
        chunk = new OpenEntry(writes, queue, entry.getNamespaceId(), deadline);
        chunked = 0;
      }
      chunked += QuotaGate.writeUnits(write.getSerializedSize());
      id = write.getRequestId().isEmpty() ? id : write.getRequestId();
      add(chunk, entry, write, id);
    }
    writes.take(chunk);
  }

  private void add(OpenEntry chunk, WriteEntry entry, StreamedWrite write, String id) {
    ByteString writer = entry.getWriterId();
    try {
      WriteChecks.check(write, !writer.isEmpty());
    } catch (ByssusException e) {
      results.failed(write.getNumber(), bytes(write), e);
      return;
    }
    var unused =
        new OpenWrite(
            chunk,
            write.getNumber(),
            bytes(write),
            id,
            WriteIntent.of(write, entry.getAcknowledgement()),
            !write.getSingle(),
            writer.isEmpty()
                ? null
                : Stamps.toLog(
                    writer, write.getSequence(), write.getLowestOpen(), write.getAcceptUntilMs()),
            entry.getShardCount());
  }

  /** Fails all writes of an entry that is not taken. */
  void refuse(WriteEntry entry, ByssusException why) {
    synchronized (lock) {
      heldWrites += over ? 0 : entry.getWritesCount();
    }
    entry.getWritesList().forEach(write -> results.failed(write.getNumber(), 0, why));
  }

  private static int bytes(StreamedWrite write) {
    return write.getSerializedSize() + WRITE_OVERHEAD_BYTES;
  }

  /** Returns false if the stream is over; throws OVERLOADED if there is no memory. */
  private boolean hold(WriteEntry entry, long bytes) {
    boolean mayThrottle = parts.mayThrottle(entry.getNamespace());
    synchronized (lock) {
      if (!over) {
        if (mayThrottle) {
          parts.budget.checkShare(callerName(), bytes, entry.getCriticality());
        }
        parts.budget.take(bytes, entry.getCriticality());
        heldWrites += entry.getWritesCount();
        heldBytes += bytes;
        setAttributed(attributedBytes + (mayThrottle ? bytes : 0));
      }
      return !over;
    }
  }

  private void setAttributed(long bytes) {
    parts.budget.attribute(callerName(), bytes - attributedBytes);
    attributedBytes = bytes;
  }

  String callerName() {
    return writes.caller;
  }

  private void askForMore() {
    synchronized (lock) {
      boolean room = heldWrites < windowWrites && heldBytes < windowBytes;
      if (asked || receiving || over || ending.isPresent() || !room) {
        return;
      }
      asked = true;
    }
    caller.request(1);
  }

  /** The number of writes whose result has not been sent. */
  private int openWrites() {
    synchronized (lock) {
      return heldWrites;
    }
  }

  private void sent(int count, long bytes) {
    synchronized (lock) {
      if (over) {
        return;
      }
      heldWrites -= count;
      heldBytes -= bytes;
      parts.budget.giveBack(bytes);
      setAttributed(Math.min(attributedBytes, heldBytes));
    }
    askForMore();
    endIfIdle();
  }

  /** Takes no more writes, and ends the stream when those in flight have their results. */
  void end(Optional<ByssusException> error) {
    synchronized (lock) {
      if (ending.isEmpty()) {
        ending = Optional.of(new Ending(error));
      }
    }
    endIfIdle();
  }

  private void endIfIdle() {
    Optional<Ending> now;
    synchronized (lock) {
      now = heldWrites == 0 && !receiving ? ending : Optional.empty();
    }
    now.ifPresent(idle -> results.end(idle.error));
  }

  /** Frees everything that an ended stream holds. */
  private void free() {
    synchronized (lock) {
      if (over) {
        return;
      }
      over = true;
      parts.budget.giveBack(heldBytes);
      setAttributed(0);
      heldBytes = 0;
      heldWrites = 0;
    }
    results.drop();
    writes.drop();
    gone.accept(this);
  }

  @Override
  public void onError(Throwable failure) {
    free();
  }

  @Override
  public void onCompleted() {
    end(Optional.empty());
  }
}
