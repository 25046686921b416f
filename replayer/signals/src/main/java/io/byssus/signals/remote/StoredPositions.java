package io.byssus.signals.remote;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** The form in which Kafka Connect's offsets hold the positions of a {@link TopicCopy}. */
final class StoredPositions {
  static final String TOPIC_ID = "topicId";
  static final String COPY_ID = "copyId";
  private static final String OFFSET = "offset";
  private static final String LEADER_EPOCH = "leaderEpoch";

  private StoredPositions() {}

  /** Sorted, because Kafka Connect compares keys as JSON text. */
  static Map<String, String> key(String copyId, String topicId, TopicPartition partition) {
    return new TreeMap<>(
        Map.of(
            COPY_ID,
            copyId,
            TOPIC_ID,
            topicId,
            "partition",
            String.valueOf(partition.partition())));
  }

  /** Returns offset 0 if {@code stored} is null. */
  static OffsetAndMetadata decode(Map<String, Object> stored) {
    if (stored == null) {
      return new OffsetAndMetadata(0);
    }
    return new OffsetAndMetadata(
        ((Number) stored.get(OFFSET)).longValue(),
        Optional.ofNullable((Number) stored.get(LEADER_EPOCH)).map(Number::intValue),
        "");
  }

  static Map<String, ?> encode(OffsetAndMetadata position) {
    return position.leaderEpoch().isPresent()
        ? Map.of(OFFSET, position.offset(), LEADER_EPOCH, position.leaderEpoch().get())
        : Map.of(OFFSET, position.offset());
  }
}
