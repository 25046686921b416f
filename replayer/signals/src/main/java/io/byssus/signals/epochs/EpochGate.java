package io.byssus.signals.epochs;

import com.google.common.primitives.Longs;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** The offsets up to which this replayer's tasks may read their input. Thread-safe. */
final class EpochGate {
  private final Map<TopicPartition, Long> limits = new ConcurrentHashMap<>();
  private final Set<String> held = ConcurrentHashMap.newKeySet();
  private final Runnable onHold;

  /** Creates a closed gate. {@code onHold} must not block. */
  EpochGate(Runnable onHold) {
    this.onHold = onHold;
  }

  /** The offset that the owner commits for a partition of the input. */
  static OffsetAndMetadata offset(long published, long limit) {
    return new OffsetAndMetadata(published, Long.toString(limit));
  }

  /** Raises the limits to those in committed {@link #offset}s. */
  void follow(Map<TopicPartition, OffsetAndMetadata> committed, Set<String> topics) {
    committed.forEach(
        (partition, offset) -> {
          if (offset != null && topics.contains(partition.topic())) {
            // An operator's tool sets offsets without metadata.
            Long limit = Longs.tryParse(offset.metadata());
            limits.merge(partition, limit == null ? 0 : limit, Math::max);
          }
        });
  }

  boolean passes(ConsumerRecord<?, ?> record) {
    if (record.offset() < limit(new TopicPartition(record.topic(), record.partition()))) {
      return true;
    }
    held.add(record.topic());
    onHold.run();
    return false;
  }

  long limit(TopicPartition partition) {
    return limits.getOrDefault(partition, 0L);
  }

  /** The topics whose records were held since the last call. */
  Set<String> takeHeld() {
    Set<String> topics = Set.copyOf(held);
    held.removeAll(topics);
    return topics;
  }
}
