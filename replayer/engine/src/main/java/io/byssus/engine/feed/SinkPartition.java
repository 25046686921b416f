package io.byssus.engine.feed;

import io.byssus.clustermap.Backoff;
import io.byssus.tables.ControlRecords;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;

/** How far a partition is that this process carries. For the thread of its {@link SinkFeed}. */
final class SinkPartition {
  private static final Duration FIRST_PAUSE = Duration.ofMillis(200);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(5);
  private static final long RECORD_OVERHEAD = 256;
  private static final int MOST_IN_BATCH = 2_000;
  private static final int MOST_BYTES_IN_BATCH = 512 * 1024;

  /** As much as is carried while Kafka waits for news of the other partitions. */
  private static final int MOST_WAITING_BYTES = 1024 * 1024;

  /** A target that takes longer for a batch is slow, and must not delay other partitions. */
  private static final long QUICK_BATCH_NANOS = Duration.ofMillis(200).toNanos();

  private TablePartition table;
  private final Backoff backoff = new Backoff(FIRST_PAUSE, MAX_PAUSE, new Random());

  /** Everything before it is acknowledged; null: not known yet, or nothing. */
  private OffsetAndMetadata done;

  private OffsetAndMetadata committed;

  /** What is with the target, in the partition's order. */
  private final Deque<Work> works = new ArrayDeque<>();

  /**
   * What was read meanwhile. Were nothing read, the next batch would have to wait until Kafka has
   * answered for all other partitions, which may have no news.
   */
  private final Deque<ConsumerRecord<byte[], byte[]>> waiting = new ArrayDeque<>();

  private OffsetAndMetadata waitingNext;
  private long waitingBytes;
  private long openBytes;
  private boolean waits;
  private long retryAt;
  private long beganAt;
  private String error = "";
  private long records;

  /** Records from this offset on are fetched, but not applied. */
  private long limit;

  /** A batch that is with the target. */
  private record Work(
      long first,
      OffsetAndMetadata next,
      int changes,
      long bytes,
      boolean endsSnapshot,
      CompletableFuture<Void> result) {}

  /**
   * @param committed what the group committed last; null: nothing
   */
  SinkPartition(TablePartition table, OffsetAndMetadata committed, long limit) {
    this.limit = limit;
    this.table = table;
    this.done = committed;
    this.committed = committed;
  }

  TablePartition table() {
    return table;
  }

  /** The fetched records that are not acknowledged, while the target fails or they are held. */
  long stuckRecords() {
    return error.isEmpty() && !isHeld()
        ? 0
        : waiting.size() + works.stream().mapToLong(Work::changes).sum();
  }

  /** Takes records to the target, or keeps them until it is free. */
  void take(
      List<ConsumerRecord<byte[], byte[]>> records, OffsetAndMetadata next, BatchCarrier carrier) {
    waiting.addAll(records);
    waitingNext = next;
    records.forEach(record -> waitingBytes += bytes(record));
    goOn(carrier);
  }

  private static long bytes(ConsumerRecord<byte[], byte[]> record) {
    return (long) Math.max(0, record.serializedKeySize())
        + Math.max(0, record.serializedValueSize());
  }

  private void goOn(BatchCarrier carrier) {
    while (hasNext() && works.size() < carrier.batchesAtATime()) {
      List<ConsumerRecord<byte[], byte[]>> batch = new ArrayList<>();
      long bytes = 0;
      while (hasNext() && batch.size() < MOST_IN_BATCH && bytes < MOST_BYTES_IN_BATCH) {
        batch.add(waiting.remove());
        bytes += bytes(batch.get(batch.size() - 1));
      }
      waitingBytes -= bytes;
      begin(batch, bytes, carrier);
    }
  }

  private boolean hasNext() {
    return !waiting.isEmpty() && waiting.peek().offset() < limit;
  }

  void raiseLimit(long offset) {
    limit = Math.max(limit, offset);
  }

  /** Whether all records before the limit are fetched. */
  boolean isFetched() {
    return !waiting.isEmpty() && waiting.getLast().offset() >= limit;
  }

  /** Whether the next record is beyond the limit. */
  boolean isHeld() {
    return !waiting.isEmpty() && !hasNext();
  }

  /** The offset after the records that are held, if there are any. */
  OptionalLong heldEnd() {
    return isHeld() ? OptionalLong.of(waiting.getLast().offset() + 1) : OptionalLong.empty();
  }

  /** Whether all records before the limit are acknowledged. */
  boolean isAtLimit() {
    return works.isEmpty() && (isHeld() || (done == null ? 0 : done.offset()) >= limit);
  }

  private OffsetAndMetadata next() {
    return waiting.isEmpty()
        ? waitingNext
        : new OffsetAndMetadata(waiting.peek().offset(), waiting.peek().leaderEpoch(), "");
  }

  private void begin(List<ConsumerRecord<byte[], byte[]>> batch, long bytes, BatchCarrier carrier) {
    int changes = 0;
    for (ConsumerRecord<byte[], byte[]> record : batch) {
      changes += ControlRecords.isChange(record.key(), record.value()) ? 1 : 0;
    }
    boolean endsSnapshot = false;
    CompletableFuture<Void> result;
    try {
      PartitionBatch asked = carrier.read(table, batch);
      endsSnapshot = asked.endsSnapshot();
      result =
          asked.removes()
              ? allAcknowledged().thenCompose(earlier -> carrier.carry(table, asked, batch))
              : carrier.carry(table, asked, batch);
    } catch (RuntimeException e) {
      result = CompletableFuture.failedFuture(e);
    }
    ConsumerRecord<byte[], byte[]> first = batch.get(0);
    works.add(new Work(first.offset(), next(), changes, bytes, endsSnapshot, result));
    openBytes += bytes;
    beganAt = System.nanoTime();
  }

  private CompletableFuture<Void> allAcknowledged() {
    return CompletableFuture.allOf(
        works.stream().map(Work::result).toArray(CompletableFuture[]::new));
  }

  /**
   * The reader has passed something that is no record, such as the end of a transaction. Before the
   * first record that is not committed: whoever takes over would believe that rows were carried.
   */
  void passed(OffsetAndMetadata next) {
    if (waits) {
      return;
    }
    if (!waiting.isEmpty()) {
      waitingNext = next;
    } else if (works.isEmpty()) {
      done = done == null ? null : next;
    } else {
      works.add(
          new Work(next.offset(), next, 0, 0, false, CompletableFuture.completedFuture(null)));
    }
  }

  /**
   * Takes note of batches that have ended, and goes on with what has waited for them.
   *
   * @return the offset from which to read again; empty: go on
   */
  Optional<Long> settle(long nowNanos, BatchCarrier carrier) {
    waits &= nowNanos - retryAt < 0;
    while (!works.isEmpty() && works.peek().result.isDone()) {
      Work ended = works.remove();
      openBytes -= ended.bytes;
      try {
        ended.result.join();
      } catch (CompletionException e) {
        // The others may go on: they come again, as everything may.
        works.clear();
        openBytes = 0;
        waiting.clear();
        waitingBytes = 0;
        waits = true;
        retryAt = nowNanos + backoff.nextNanos();
        error = reason(e);
        return Optional.of(ended.first);
      }
      backoff.reset();
      error = "";
      records += ended.changes;
      if (ended.endsSnapshot) {
        table = table.completed();
      }
      done = ended.next;
    }
    goOn(carrier);
    return Optional.empty();
  }

  private static String reason(CompletionException e) {
    Throwable cause = e.getCause() == null ? e : e.getCause();
    return cause.getMessage() == null ? cause.toString() : cause.getMessage();
  }

  /** Whether no records are to be fetched. */
  boolean rests() {
    return waits || waitingBytes >= MOST_WAITING_BYTES;
  }

  /**
   * Whether it {@link #rests} only until a quick target has ended a batch. No partition may be
   * fetched meanwhile: a broker holds a fetch of idle partitions for half a second, and the
   * consumer sends it no other.
   */
  boolean resumesSoon(long nowNanos) {
    return hasNext()
        && waitingBytes >= MOST_WAITING_BYTES
        && nowNanos - beganAt < QUICK_BATCH_NANOS;
  }

  boolean isWorking() {
    return !works.isEmpty();
  }

  /** When the newest batch began. */
  long beganAt() {
    return beganAt;
  }

  /** The heap of the records that are with the target or wait for it. */
  long openBytes() {
    return openBytes + waitingBytes + RECORD_OVERHEAD * waiting.size();
  }

  /** What is to be committed; empty where it was. */
  Optional<OffsetAndMetadata> toCommit() {
    return Optional.ofNullable(done)
        .map(offset -> CommittedOffsets.of(offset, table.complete()))
        .filter(offset -> !offset.equals(committed));
  }

  void committed(OffsetAndMetadata offset) {
    committed = offset;
  }

  /** Whether the end of a snapshot was passed. */
  boolean isComplete() {
    return table.complete();
  }

  /** Why it makes no progress; empty: it does. */
  String error() {
    return error;
  }

  /** How many changes of rows were carried since this process took it over. */
  long records() {
    return records;
  }
}
