package io.byssus.signals.epochs;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.TimestampType;

/** Kafka's topics in memory, with open and aborted transactions and their markers. */
final class ModelLog {
  private final Map<TopicPartition, List<Entry>> partitions = new HashMap<>();
  private long writes;

  /** A marker has no record. */
  private record Entry(ConsumerRecord<byte[], byte[]> record, Transaction transaction) {}

  final class Transaction {
    private final List<TopicPartition> written = new ArrayList<>();
    private boolean open = true;
    private boolean committed;

    /** Returns the offset after the record. */
    long send(ProducerRecord<byte[], byte[]> sent) {
      var to = new TopicPartition(sent.topic(), sent.partition());
      var record =
          new ConsumerRecord<>(
              to.topic(),
              to.partition(),
              end(to),
              sent.timestamp() == null ? 0 : sent.timestamp(),
              TimestampType.CREATE_TIME,
              0,
              0,
              sent.key(),
              sent.value(),
              sent.headers(),
              Optional.empty());
      entries(to).add(new Entry(record, this));
      written.add(to);
      writes++;
      return end(to);
    }

    void finish(boolean commit) {
      open = false;
      committed = commit;
      written.stream().distinct().forEach(to -> entries(to).add(new Entry(null, this)));
    }
  }

  Transaction begin() {
    return new Transaction();
  }

  /** The number of records that were ever sent. */
  long writes() {
    return writes;
  }

  private List<Entry> entries(TopicPartition partition) {
    return partitions.computeIfAbsent(partition, first -> new ArrayList<>());
  }

  long end(TopicPartition partition) {
    return entries(partition).size();
  }

  /** The offset of the first record of an open transaction, or the end. */
  long stableEnd(TopicPartition partition) {
    return entries(partition).stream().takeWhile(entry -> !entry.transaction.open).count();
  }

  /** The committed records of a range. */
  Stream<ConsumerRecord<byte[], byte[]>> records(TopicPartition partition, long from, long end) {
    return List.copyOf(entries(partition).subList((int) Math.min(from, end), (int) end)).stream()
        .filter(entry -> entry.record != null && entry.transaction.committed)
        .map(Entry::record);
  }
}
