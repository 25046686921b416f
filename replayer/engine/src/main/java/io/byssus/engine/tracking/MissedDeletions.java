package io.byssus.engine.tracking;

import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.engine.OffsetBackup.Saved;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.SnapshotRequest;
import io.byssus.tables.SnapshotRequests;
import java.time.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;

/**
 * Detects partitions in which compaction may have removed deletions while their group was stopped
 * or stalled, and requests new snapshots of their tables. For the thread of its consumer, except
 * {@link #isUnrepaired}.
 */
public final class MissedDeletions {
  private static final String CAUSE =
      "processing fell more than a week behind, so Kafka may have compacted deletions before they"
          + " were read, and deleted rows may remain";

  private static final String REQUESTED =
      CAUSE + " until the requested snapshots have ended; " + SkippedChanges.MARKS_READS;

  /** The warning for a partition that {@link #isUnrepaired}. */
  public static final String WARNING =
      CAUSE
          + "; "
          + SkippedChanges.MARKS_READS_UNTIL_REBUILD
          + ". If this is a sink that copies results, delete it and apply it again. A notifying"
          + " webhook needs 'replay: true' to send the deletions";

  /** Kafka does not compact records younger than this. */
  public static final Duration COMPACTION_LAG = Duration.ofDays(7);

  private final KafkaClients kafka;
  private final ChangeTopics topics;
  private final Clock clock;
  private final java.util.function.Consumer<SkippedChanges> store;
  private final Set<TopicPartition> unrepaired = ConcurrentHashMap.newKeySet();

  /** The last commit of each partition. A detected loss counts as one, so it is handled once. */
  private final Map<TopicPartition, Saved> commits = new ConcurrentHashMap<>();

  /** {@code store} receives each loss before any further commit. */
  public MissedDeletions(
      KafkaClients kafka,
      ChangeTopics topics,
      Clock clock,
      java.util.function.Consumer<SkippedChanges> store) {
    this.store = store;
    this.kafka = kafka;
    this.topics = topics;
    this.clock = clock;
  }

  /** Checks newly assigned partitions, before the restoring of offsets renews their copies. */
  public void assigned(
      Consumer<?, ?> consumer, Collection<TopicPartition> added, Map<TopicPartition, Saved> saved) {
    added.stream().filter(partition -> !saved.containsKey(partition)).forEach(commits::remove);
    // A stalled application is restarted often, and must not request a snapshot each time.
    saved.forEach(
        (partition, copy) ->
            commits.merge(
                partition,
                copy,
                (known, read) ->
                    known.offset().offset() == read.offset().offset()
                            && known.timestampMs() > read.timestampMs()
                        ? known
                        : read));
    beforeCommit(consumer, added);
  }

  /** Takes the offsets of assigned partitions that had no copy as committed now. */
  public void opened(Map<TopicPartition, OffsetAndMetadata> offsets) {
    offsets.forEach(
        (partition, offset) -> {
          if (offset != null) {
            commits.putIfAbsent(partition, new Saved(offset, clock.millis()));
          }
        });
  }

  /** Records a commit. */
  public void committed(Map<TopicPartition, OffsetAndMetadata> offsets) {
    offsets.forEach(
        (partition, offset) -> commits.put(partition, new Saved(offset, clock.millis())));
  }

  /**
   * A partition is affected if the group's last commit and its first unread offset are both over a
   * week old. An old commit alone means an idle table; an old offset alone means a first load.
   *
   * @throws RuntimeException if a snapshot could not be requested; nothing may be committed then
   */
  public void beforeCommit(Consumer<?, ?> consumer, Collection<TopicPartition> partitions) {
    long weekAgo = clock.millis() - COMPACTION_LAG.toMillis();
    Map<TopicPartition, Long> idle = new HashMap<>();
    for (TopicPartition partition : partitions) {
      Saved last = commits.get(partition);
      if (last != null && last.timestampMs() < weekAgo) {
        idle.put(partition, weekAgo);
      }
    }
    if (idle.isEmpty()) {
      return;
    }
    // Offsets are compared because the old records themselves may be gone.
    Map<TopicPartition, Long> ends = consumer.endOffsets(idle.keySet());
    Map<TopicPartition, OffsetAndTimestamp> recent = consumer.offsetsForTimes(idle);
    Set<TopicPartition> affected = new HashSet<>();
    for (TopicPartition partition : idle.keySet()) {
      OffsetAndTimestamp first = recent.get(partition);
      if (commits.get(partition).offset().offset()
          < (first == null ? ends.get(partition) : first.offset())) {
        affected.add(partition);
      }
    }
    if (affected.isEmpty()) {
      return;
    }
    long sinceMs =
        affected.stream().mapToLong(one -> commits.get(one).timestampMs()).min().orElseThrow();
    if (consumer.listTopics().containsKey(topics.requests())) {
      store.accept(new SkippedChanges(sinceMs, clock.millis(), REQUESTED));
      request(affected);
    } else {
      store.accept(new SkippedChanges(sinceMs, clock.millis(), WARNING));
      unrepaired.addAll(affected);
    }
    affected.forEach(p -> commits.put(p, new Saved(commits.get(p).offset(), clock.millis())));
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
  public boolean isUnrepaired(TopicPartition partition) {
    return unrepaired.contains(partition);
  }
}
