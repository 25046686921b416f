package io.byssus.engine.streams;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Detects transactions that would change nothing. Kafka Streams commits after every punctuation,
 * even if it has read and written no record. For the thread of one producer.
 */
final class RepeatedCommits {
  private final Map<TopicPartition, OffsetAndMetadata> committed = new HashMap<>();
  private Map<TopicPartition, OffsetAndMetadata> pending = Map.of();
  private ConsumerGroupMetadata membership;
  private boolean hasRecords;

  /** Starts a transaction. The offsets of one that did not commit may or may not be stored. */
  void begin() {
    committed.keySet().removeAll(pending.keySet());
    pending = Map.of();
    hasRecords = false;
  }

  /** The transaction needs its offsets from now on, because they fence a former member. */
  void recordSent() {
    hasRecords = true;
  }

  /** Returns whether the transaction must send these offsets. */
  boolean add(Map<TopicPartition, OffsetAndMetadata> offsets, ConsumerGroupMetadata group) {
    if (!group.equals(membership)) {
      // Another member may have committed in the meantime.
      committed.clear();
      membership = group;
    }
    pending = Map.copyOf(offsets);
    return hasRecords || !committed.entrySet().containsAll(offsets.entrySet());
  }

  /** Records that the transaction has committed. */
  void commit() {
    committed.putAll(pending);
    pending = Map.of();
  }
}
