package io.byssus.engine.streams;

import com.google.common.collect.Comparators;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Applies a {@link RecordGate} to the consumer of Kafka Streams. Held records stay in memory, so
 * that their release waits for no fetch. A partition with many of them is paused only during a
 * poll, because Streams pauses and resumes partitions for its own purposes. Not thread-safe.
 */
final class GatedConsumer {
  /** A partition can exceed this by one poll. */
  private static final int MAX_HELD_BYTES = 256 << 10;

  private static final int RECORD_OVERHEAD_BYTES = 128;
  private static final Duration MIN_RECHECK = Duration.ofMillis(5);
  private static final int HELD_TIME_PER_RECHECK = 20;
  private static final List<ConsumerRecord<byte[], byte[]>> NONE = List.of();

  private final Consumer<byte[], byte[]> consumer;
  private final RecordGate gate;
  private final Map<TopicPartition, Held> held = new HashMap<>();
  private final Set<TopicPartition> paused = new HashSet<>();

  /** When a record was last released, or the first one was held. */
  private long heldSinceNanos;

  private static final class Held {
    final Deque<ConsumerRecord<byte[], byte[]>> records = new ArrayDeque<>();
    long bytes;

    /** The position after the last record; null if the consumer has not reported it. */
    OffsetAndMetadata end;

    OffsetAndMetadata next() {
      ConsumerRecord<?, ?> first = records.peek();
      return first == null ? end : new OffsetAndMetadata(first.offset(), first.leaderEpoch(), "");
    }
  }

  GatedConsumer(Consumer<byte[], byte[]> consumer, RecordGate gate) {
    this.consumer = consumer;
    this.gate = gate;
  }

  /** Returns the records before the first of each partition that is not ready. */
  ConsumerRecords<byte[], byte[]> poll(Duration timeout) {
    if (gate.ready().isEmpty()) {
      return consumer.poll(timeout);
    }
    if (held.isEmpty()) {
      ConsumerRecords<byte[], byte[]> polled = consumer.poll(timeout);
      heldSinceNanos = System.nanoTime();
      return filter(polled);
    }
    Set<TopicPartition> pausedByStreams = consumer.paused();
    Duration recheck = Duration.ofNanos(System.nanoTime() - heldSinceNanos);
    recheck = Comparators.max(MIN_RECHECK, recheck.dividedBy(HELD_TIME_PER_RECHECK));
    for (Map.Entry<TopicPartition, Held> one : held.entrySet()) {
      if (!pausedByStreams.contains(one.getKey())) {
        recheck = isReady(one.getValue().records.element()) ? Duration.ZERO : recheck;
        if (one.getValue().bytes >= MAX_HELD_BYTES) {
          paused.add(one.getKey());
        }
      }
    }
    ConsumerRecords<byte[], byte[]> polled;
    try {
      consumer.pause(paused);
      polled = consumer.poll(Comparators.min(timeout, recheck));
    } finally {
      resume();
    }
    return filter(polled);
  }

  private boolean isReady(ConsumerRecord<byte[], byte[]> record) {
    return gate.ready().get(record.topic()).test(record);
  }

  private void resume() {
    paused.retainAll(consumer.assignment());
    consumer.resume(paused);
    paused.clear();
  }

  private ConsumerRecords<byte[], byte[]> filter(ConsumerRecords<byte[], byte[]> polled) {
    Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> passed = new HashMap<>();
    Map<TopicPartition, OffsetAndMetadata> next = new HashMap<>(polled.nextOffsets());
    for (TopicPartition partition : polled.partitions()) {
      if (gate.ready().containsKey(partition.topic())) {
        Held queue = held.computeIfAbsent(partition, first -> new Held());
        queue.records.addAll(polled.records(partition));
        queue.bytes += polled.records(partition).stream().mapToLong(GatedConsumer::bytes).sum();
      } else {
        passed.put(partition, polled.records(partition));
      }
    }
    // Streams pauses the partitions of a task that is being restored, and cannot take their
    // records.
    Set<TopicPartition> pausedByStreams = held.isEmpty() ? Set.of() : consumer.paused();
    held.forEach(
        (partition, queue) -> {
          queue.end = next.getOrDefault(partition, queue.end);
          next.remove(partition);
          var released = pausedByStreams.contains(partition) ? NONE : release(queue);
          if (!released.isEmpty()) {
            passed.put(partition, released);
            next.compute(partition, (any, absent) -> queue.next());
            heldSinceNanos = System.nanoTime();
          }
        });
    held.values().removeIf(queue -> queue.records.isEmpty());
    return new ConsumerRecords<>(passed, next);
  }

  private List<ConsumerRecord<byte[], byte[]>> release(Held queue) {
    List<ConsumerRecord<byte[], byte[]>> released = new ArrayList<>();
    while (!queue.records.isEmpty() && isReady(queue.records.element())) {
      queue.bytes -= bytes(queue.records.element());
      released.add(queue.records.remove());
    }
    return released;
  }

  private static long bytes(ConsumerRecord<?, ?> record) {
    return (long) RECORD_OVERHEAD_BYTES + record.serializedKeySize() + record.serializedValueSize();
  }

  /** The offset of a partition's first held record; empty if it has none. */
  OptionalLong position(TopicPartition partition) {
    Held queue = held.get(partition);
    return queue == null ? OptionalLong.empty() : OptionalLong.of(queue.next().offset());
  }

  /** Has the held records fetched again. Call it before a seek, and first in each rebalance. */
  void rewind() {
    resume();
    held.keySet().retainAll(consumer.assignment());
    held.forEach((partition, queue) -> consumer.seek(partition, queue.next()));
    held.clear();
  }
}
