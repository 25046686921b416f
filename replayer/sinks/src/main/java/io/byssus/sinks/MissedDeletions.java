package io.byssus.sinks;

import io.byssus.replayer.OffsetBackup.Saved;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.SnapshotRequest;
import io.byssus.tables.SnapshotRequests;
import java.time.Clock;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects partitions in which compaction may have removed deletions while their group was stopped,
 * and requests new snapshots of their tables. For the thread of its {@link SinkLoop}.
 */
final class MissedDeletions {
  private static final Logger log = LoggerFactory.getLogger(MissedDeletions.class);

  private final KafkaClients kafka;
  private final ChangeTopics topics;
  private final Clock clock;
  private final Set<TopicPartition> unrepaired = new HashSet<>();

  MissedDeletions(KafkaClients kafka, ChangeTopics topics, Clock clock) {
    this.kafka = kafka;
    this.topics = topics;
    this.clock = clock;
  }

  /**
   * Checks newly assigned partitions. One is affected if the group's last commit and its first
   * unread offset are both over a week old. An old commit alone means an idle table; an old offset
   * alone means a first load.
   *
   * @throws RuntimeException if a snapshot could not be requested; nothing may be committed then
   */
  void check(Consumer<?, ?> consumer, Map<TopicPartition, Saved> saved) {
    long weekAgo = clock.millis() - SinkPartition.MAX_STALL.toMillis();
    Map<TopicPartition, Long> idle = new HashMap<>();
    saved.forEach(
        (partition, copy) -> {
          if (copy.timestampMs() < weekAgo) {
            idle.put(partition, weekAgo);
          }
        });
    if (idle.isEmpty()) {
      return;
    }
    // Offsets are compared because the old records themselves may be gone.
    Map<TopicPartition, Long> ends = consumer.endOffsets(idle.keySet());
    Map<TopicPartition, OffsetAndTimestamp> recent = consumer.offsetsForTimes(idle);
    Set<TopicPartition> affected = new HashSet<>();
    for (TopicPartition partition : idle.keySet()) {
      OffsetAndTimestamp first = recent.get(partition);
      if (saved.get(partition).offset().offset()
          < (first == null ? ends.get(partition) : first.offset())) {
        affected.add(partition);
      }
    }
    if (affected.isEmpty()) {
      return;
    }
    if (consumer.listTopics().containsKey(topics.requests())) {
      log.warn(
          "Requesting snapshots: compaction may have removed unread deletions in {}", affected);
      request(affected);
    } else {
      unrepaired.addAll(affected);
    }
  }

  private void request(Set<TopicPartition> partitions) {
    List<SnapshotRequest> requests =
        partitions.stream()
            .map(partition -> new SnapshotRequest(topics.table(partition.topic()), List.of()))
            .distinct()
            .toList();
    try {
      new SnapshotRequests(kafka).add(topics, requests);
    } catch (InterruptedException e) {
      throw new InterruptException(e);
    }
  }

  /** Whether a partition is affected and holds results, of which there are no snapshots. */
  boolean isUnrepaired(TopicPartition partition) {
    return unrepaired.contains(partition);
  }
}
