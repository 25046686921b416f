package io.byssus.tables.cuts;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Positions a new owner's consumer in the topics of cuts and marks. */
public final class CutPositions {
  private static final int MAX_UNREAD_CUTS = 2_000;

  private CutPositions() {}

  /**
   * Makes a new queue start at the predecessor's target, part of which may have been applied, or at
   * a later one. The consumer must have been assigned the queue's topics.
   */
  public static void seek(Consumer<?, ?> consumer, CutQueue queue) {
    for (AlignedInputs group : queue.groups()) {
      group
          .sourceCuts()
          .filter(cuts -> needsOnlyNewCuts(consumer, cuts, group))
          .ifPresent(cuts -> consumer.seek(cuts, consumer.endOffsets(Set.of(cuts)).get(cuts)));
      for (InputMarks marks : group.derived()) {
        Set<TopicPartition> own = Set.of(marks.input.cuts());
        if (consumer.committed(own).get(marks.input.cuts()) == null) {
          // An idle input writes no new mark.
          marks.startAtLastBefore(consumer.endOffsets(own).get(marks.input.cuts()));
          consumer.seekToBeginning(own);
        }
      }
    }
  }

  /** After a sleep, many cuts may have been written for others, while few rows have changed. */
  private static boolean needsOnlyNewCuts(
      Consumer<?, ?> consumer, TopicPartition cuts, AlignedInputs group) {
    Set<TopicPartition> own = new HashSet<>(Set.of(cuts));
    group
        .topics()
        .flatMap(topic -> consumer.partitionsFor(topic).stream())
        .forEach(
            partition -> own.add(new TopicPartition(partition.topic(), partition.partition())));
    Map<TopicPartition, OffsetAndMetadata> committed = consumer.committed(own);
    if (committed.get(cuts) == null) {
      return true;
    }
    Map<TopicPartition, Long> unread = new HashMap<>(consumer.endOffsets(own));
    unread.replaceAll(
        (one, end) -> committed.get(one) == null ? end : end - committed.get(one).offset());
    return unread.remove(cuts) > MAX_UNREAD_CUTS
        && unread.values().stream().mapToLong(Long::longValue).sum() < CutQueue.EPOCH_RECORDS;
  }
}
