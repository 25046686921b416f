package io.byssus.engine.feed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.keys.TableName;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Test;

class SinkPartitionTest {
  private static final TablePartition FIRST =
      new TablePartition(new TableName("shop", "orders"), 0, 1, false, false);

  /** As after a source that died in its first transaction. */
  @Test
  void whatHoldsNoRecordIsCommittedOnlyBehindOneThatWasCarried() {
    var fresh = new SinkPartition(FIRST, null, Long.MAX_VALUE);
    fresh.passed(new OffsetAndMetadata(5));
    assertEquals(Optional.empty(), fresh.toCommit());

    var begun = new SinkPartition(FIRST, new OffsetAndMetadata(3), Long.MAX_VALUE);
    begun.passed(new OffsetAndMetadata(5));
    assertEquals(5, begun.toCommit().orElseThrow().offset());
  }

  /** Answers when the test says so. */
  private static final class SlowTarget implements SinkTarget {
    final List<Integer> rows = new ArrayList<>();
    final Deque<CompletableFuture<List<RefusedRow>>> open = new ArrayDeque<>();

    @Override
    public CompletableFuture<List<RefusedRow>> write(TablePartition from, RowChanges changes) {
      rows.add(changes.latest().size());
      open.add(new CompletableFuture<>());
      return open.peekLast();
    }

    @Override
    public CompletableFuture<Void> sweep(TablePartition from, Sweep sweep) {
      throw new IllegalStateException("nothing is to be removed");
    }

    @Override
    public void close() {}
  }

  private static List<ConsumerRecord<byte[], byte[]>> row(int offset) {
    byte[] key = ("{\"id\":" + offset + "}").getBytes(StandardCharsets.UTF_8);
    byte[] value = "{\"op\":\"c\",\"after\":{\"a\":1}}".getBytes(StandardCharsets.UTF_8);
    return List.of(
        new ConsumerRecord<>(
            "orders",
            0,
            offset,
            0,
            TimestampType.CREATE_TIME,
            key.length,
            value.length,
            key,
            value,
            new RecordHeaders(),
            Optional.empty()));
  }

  @Test
  void whatIsReadMeanwhileIsTheNextBatch() {
    var target = new SlowTarget();
    var carrier = new BatchCarrier(target, null);
    var partition = new SinkPartition(FIRST, null, Long.MAX_VALUE);
    for (int offset = 0; offset < 4; offset++) {
      partition.take(row(offset), new OffsetAndMetadata(offset + 1), carrier);
    }
    partition.passed(new OffsetAndMetadata(5));
    assertEquals(List.of(1), target.rows);
    assertFalse(partition.rests());

    target.open.remove().complete(List.of());
    assertEquals(Optional.empty(), partition.settle(0, carrier));
    assertEquals(List.of(1, 3), target.rows);
    assertEquals(1, partition.toCommit().orElseThrow().offset());

    partition.take(row(6), new OffsetAndMetadata(7), carrier);
    target.open.remove().completeExceptionally(new IllegalStateException("away"));
    assertEquals(Optional.of(1L), partition.settle(0, carrier));
    assertTrue(partition.rests());
    assertEquals(0, partition.openBytes());
    assertEquals(List.of(1, 3), target.rows);
  }

  @Test
  void noMoreIsReadThanMayWaitAndItGoesInBatches() {
    var target = new SlowTarget();
    var carrier = new BatchCarrier(target, null);
    var partition = new SinkPartition(FIRST, null, Long.MAX_VALUE);
    int count = 0;
    long startNanos = System.nanoTime();
    while (!partition.rests()) {
      partition.take(row(count), new OffsetAndMetadata(count + 1), carrier);
      count++;
    }
    assertFalse(partition.resumesSoon(System.nanoTime() + TimeUnit.SECONDS.toNanos(1)));
    assertTrue(partition.resumesSoon(startNanos));
    int done = 0;
    while (partition.isWorking()) {
      target.open.remove().complete(List.of());
      done += target.rows.get(target.rows.size() - 1);
      partition.settle(0, carrier);
      assertEquals(done, partition.toCommit().orElseThrow().offset());
    }
    assertEquals(count, done);
    assertFalse(partition.resumesSoon(startNanos));
    assertEquals(2_000, target.rows.get(1));
    assertEquals(0, partition.openBytes());
  }
}
