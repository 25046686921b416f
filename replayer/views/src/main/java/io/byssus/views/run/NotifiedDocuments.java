package io.byssus.views.run;

import io.byssus.keys.RowKey;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * The documents that some notifications name, each once, and where these stand. A partition's
 * notifications are passed once all that they name is written.
 */
final class NotifiedDocuments {
  private final Map<TopicPartition, Part> parts = new LinkedHashMap<>();
  private long notifications;

  /** Those of a partition. */
  private static final class Part {
    private final OffsetAndMetadata first;

    /** When the oldest notification was written. */
    private final long notifiedMs;

    private final Set<RowKey> ids = new LinkedHashSet<>();
    private OffsetAndMetadata next;

    private Part(ConsumerRecord<byte[], byte[]> oldest) {
      this.first = new OffsetAndMetadata(oldest.offset());
      this.notifiedMs = oldest.timestamp();
    }
  }

  /**
   * Adds notifications that were read after those before.
   *
   * @param forced is given documents that are to be written whether or not they have changed
   */
  void add(ConsumerRecords<byte[], byte[]> records, BiConsumer<TopicPartition, RowKey> forced) {
    for (TopicPartition partition : records.partitions()) {
      List<ConsumerRecord<byte[], byte[]>> some = records.records(partition);
      Part part = parts.computeIfAbsent(partition, added -> new Part(some.get(0)));
      part.next = records.nextOffsets().get(partition);
      for (ConsumerRecord<byte[], byte[]> record : some) {
        RowKey id = DocumentRecords.document(record.key());
        part.ids.add(id);
        if (NotificationSender.isForced(record.value())) {
          forced.accept(partition, id);
        }
      }
      notifications += some.size();
    }
  }

  /** Leaves out partitions that are another worker's now. */
  void drop(Collection<TopicPartition> partitions) {
    parts.keySet().removeAll(partitions);
  }

  boolean isEmpty() {
    return parts.isEmpty();
  }

  /** How many notifications were added. */
  long notifications() {
    return notifications;
  }

  /** How many documents are left to compute. */
  int size() {
    return parts.values().stream().mapToInt(part -> part.ids.size()).sum();
  }

  /** Some of those that are left. */
  List<RowKey> some(int most) {
    return parts.values().stream().flatMap(part -> part.ids.stream()).limit(most).toList();
  }

  /** Those of some documents that a partition has notified. */
  Map<TopicPartition, Map<RowKey, Optional<byte[]>>> byPartition(
      Map<RowKey, Optional<byte[]>> documents) {
    Map<TopicPartition, Map<RowKey, Optional<byte[]>>> own = new LinkedHashMap<>();
    parts.forEach(
        (partition, part) -> {
          Map<RowKey, Optional<byte[]>> some = new LinkedHashMap<>();
          documents.forEach(
              (id, document) -> {
                if (part.ids.contains(id)) {
                  some.put(id, document);
                }
              });
          own.put(partition, some);
        });
    return own;
  }

  long notifiedMs(TopicPartition partition) {
    return parts.get(partition).notifiedMs;
  }

  /** Where others would have to begin, were these documents the last. */
  Map<TopicPartition, OffsetAndMetadata> offsetsAfter(Set<RowKey> documents) {
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    parts.forEach(
        (partition, part) ->
            offsets.put(partition, documents.containsAll(part.ids) ? part.next : part.first));
    return offsets;
  }

  /** Takes note of documents that are written, with the offsets after them. */
  void done(Set<RowKey> documents) {
    parts.values().forEach(part -> part.ids.removeAll(documents));
    parts.values().removeIf(part -> part.ids.isEmpty());
  }
}
