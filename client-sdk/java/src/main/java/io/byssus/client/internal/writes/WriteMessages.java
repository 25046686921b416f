package io.byssus.client.internal.writes;

import io.byssus.client.calls.Attempt;
import io.byssus.client.calls.CallTag;
import io.byssus.client.calls.Dispatcher;
import io.byssus.proto.kv.v1.Criticality;
import io.byssus.proto.kv.v1.KvServiceGrpc;
import io.byssus.proto.kv.v1.MultiWriteRequest;
import io.byssus.proto.kv.v1.StreamedWrite;
import io.byssus.proto.kv.v1.WriteEntry;
import io.byssus.proto.kv.v1.WriteStreamResponse;
import java.util.concurrent.TimeUnit;

/**
 * Packs writes into the messages of one gRPC call. Consecutive writes share an entry if they can.
 */
final class WriteMessages {
  /** Messages are limited, so that the dispatcher can start on the first writes early. */
  static final int MAX_WRITES = 1_000;

  private static final long MAX_BYTES = 512 * 1024;

  private final Attempt<MultiWriteRequest, WriteStreamResponse> call;
  private MultiWriteRequest.Builder message = MultiWriteRequest.newBuilder();
  private WriteEntry.Builder entry;
  private OpenWrite previous;
  private int writes;
  private long bytes;

  /** Starts a {@code MultiWrite}. */
  WriteMessages(
      Dispatcher dispatcher, OpenWrite first, Attempt.Listener<WriteStreamResponse> listener) {
    call = new Attempt<>(dispatcher, KvServiceGrpc.getMultiWriteMethod(), listener);
    // The stream must be admitted for its most critical write; entries are shed one by one.
    CallTag tag = new CallTag(first.terms.requestId(), Criticality.CRITICAL);
    call.openStream(MultiWriteRequest.getDefaultInstance(), tag);
  }

  /** Whether another write may be added without piling up messages in the connection. */
  boolean isWritable() {
    return writes > 0 || call.isReady();
  }

  /** Adds a copy of a write that has its stamp and number. */
  void add(OpenWrite write, long timeoutNanos) {
    long millis = TimeUnit.NANOSECONDS.toMillis(timeoutNanos);
    int timeoutMillis = (int) Math.max(1, Math.min(Integer.MAX_VALUE, millis));
    if (entry == null || !continuesEntry(write, timeoutMillis)) {
      finishEntry();
      entry =
          WriteEntry.newBuilder()
              .setNamespace(write.target.name)
              .setNamespaceId(write.namespace.id())
              .setShardCount(write.namespace.shardCount())
              .setWriterId(write.writer().id())
              .setAcknowledgement(write.terms.acknowledgement())
              .setCriticality(write.terms.tag().criticality())
              .setTimeoutMs(timeoutMillis)
              .setBulk(write.queue() == write.target.bulk);
    }
    StreamedWrite.Builder copy =
        StreamedWrite.newBuilder()
            .setNumber(write.number)
            .setPartitionKey(write.request.partitionKey())
            .addAllOperations(write.request.operations())
            .setSequence(write.stamp.sequence())
            .setLowestOpen(write.stamp.lowestOpen())
            .setAcceptUntilMs(write.stamp.acceptUntilMillis())
            .setSingle(!write.request.batch());
    if (previous == null || !previous.terms.requestId().equals(write.terms.requestId())) {
      copy.setRequestId(write.terms.requestId());
    }
    entry.addWrites(copy.build());
    previous = write;
    bytes += write.windowBytes;
    if (++writes >= MAX_WRITES || bytes >= MAX_BYTES) {
      send();
    }
  }

  /** A write may get a timeout that is up to 1 % shorter than its own. */
  private boolean continuesEntry(OpenWrite write, int timeoutMillis) {
    int shortenedBy = timeoutMillis - entry.getTimeoutMs();
    return write.queue() == previous.queue()
        && write.namespace.equals(previous.namespace)
        && write.terms.acknowledgement() == previous.terms.acknowledgement()
        && write.terms.tag().criticality() == previous.terms.tag().criticality()
        && shortenedBy >= 0
        && shortenedBy <= timeoutMillis / 100;
  }

  private void finishEntry() {
    if (entry != null) {
      message.addEntries(entry.build());
      entry = null;
      previous = null;
    }
  }

  /** Sends the writes that were added. */
  void send() {
    if (writes > 0) {
      finishEntry();
      MultiWriteRequest full = message.build();
      message = MultiWriteRequest.newBuilder();
      writes = 0;
      bytes = 0;
      call.send(full);
    }
  }

  /** Allows the connection to deliver another response. */
  void responseTaken() {
    call.taken();
  }

  /** See {@link Attempt#unanswered}. */
  void unanswered(long waitedNanos) {
    call.unanswered(waitedNanos);
  }

  void cancel() {
    call.stop();
  }
}
