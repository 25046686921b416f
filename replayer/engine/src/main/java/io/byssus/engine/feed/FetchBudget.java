package io.byssus.engine.feed;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.TopicPartition;

/** Pauses and resumes the partitions of a {@link SinkFeed}, which bounds the records in memory. */
final class FetchBudget {
  private static final long MAX_OPEN_BYTES =
      Math.min(24L << 20, Runtime.getRuntime().maxMemory() / 16);

  private FetchBudget() {}

  static void apply(Map<TopicPartition, SinkPartition> partitions, Consumer<?, ?> consumer) {
    // Records beyond the limits are fetched only into spare room, and never block those before the
    // limits.
    long total = 0;
    long open = 0;
    for (SinkPartition partition : partitions.values()) {
      total += partition.openBytes();
      open += partition.isHeld() ? 0 : partition.openBytes();
    }
    long now = System.nanoTime();
    boolean all = partitions.values().stream().anyMatch(one -> one.resumesSoon(now));
    Set<TopicPartition> paused = consumer.paused();
    List<TopicPartition> toPause = new ArrayList<>();
    List<TopicPartition> toResume = new ArrayList<>();
    for (Map.Entry<TopicPartition, SinkPartition> entry : partitions.entrySet()) {
      SinkPartition partition = entry.getValue();
      boolean pauses =
          all || partition.rests() || (partition.isFetched() ? total : open) >= MAX_OPEN_BYTES;
      if (pauses != paused.contains(entry.getKey())) {
        (pauses ? toPause : toResume).add(entry.getKey());
      }
    }
    consumer.pause(toPause);
    consumer.resume(toResume);
  }
}
