package io.byssus.replayer.streams;

import io.byssus.runtime.Await;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;

/**
 * Holds a partition back at a record that cannot be processed yet. A processor could only block or
 * throw, and either aborts the transaction and wipes the task's state. The partition is rewound and
 * not paused, because Streams pauses and resumes partitions for its own purposes.
 *
 * @param ready whether a record can be processed now, by topic; other topics always pass
 */
public record RecordGate(Map<String, Predicate<ConsumerRecord<byte[], byte[]>>> ready) {
  /** Keeps a consumer whose partitions are all held back from fetching them in a tight loop. */
  private static final Duration PAUSE = Duration.ofMillis(100);

  /** Returns the records before the first of each partition that is not ready. */
  ConsumerRecords<byte[], byte[]> filter(
      Consumer<?, ?> consumer, ConsumerRecords<byte[], byte[]> polled) {
    if (ready.isEmpty() || polled.isEmpty()) {
      return polled;
    }
    Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> passed = new HashMap<>();
    Map<TopicPartition, OffsetAndMetadata> next = new HashMap<>(polled.nextOffsets());
    for (TopicPartition partition : polled.partitions()) {
      List<ConsumerRecord<byte[], byte[]>> records = polled.records(partition);
      var test = ready.getOrDefault(partition.topic(), record -> true);
      int count = (int) records.stream().takeWhile(test).count();
      if (count < records.size()) {
        ConsumerRecord<byte[], byte[]> held = records.get(count);
        next.put(partition, new OffsetAndMetadata(held.offset(), held.leaderEpoch(), ""));
        consumer.seek(partition, held.offset());
      }
      if (count > 0) {
        passed.put(partition, records.subList(0, count));
      }
    }
    if (passed.isEmpty()) {
      pause();
    }
    return new ConsumerRecords<>(passed, next);
  }

  private static void pause() {
    try {
      Await.pause(PAUSE);
    } catch (InterruptedException e) {
      throw new InterruptException(e);
    }
  }
}
