package io.byssus.sinks.tracking;

import io.byssus.replayer.PartitionScan;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * The time of each input partition's next sweep step or expiry. A tracker commits its input's
 * offsets before that work is done, so a {@code TopicClock} alone does not cover it. The times are
 * written in the tracker's transactions, and only if they change.
 */
public final class DueTimes {
  static final Map<String, String> SETTINGS =
      Map.of("cleanup.policy", "compact", "retention.ms", "-1", "segment.bytes", "" + (1 << 20));

  private DueTimes() {}

  static String topic(String application) {
    return application + ".due-times";
  }

  /** Whether a tracker has created its topics, of which this is the last. */
  public static boolean exist(String application, Topics topics) {
    return topics.describe(topic(application)).isPresent();
  }

  /**
   * Whether a tracker has finished its sweeps, and has expired the rows that were due at a time.
   */
  public static boolean passed(String application, long timeMs, Topics topics, KafkaClients kafka) {
    var only = new TopicPartition(topic(application), 0);
    long end = topics.ends(List.of(only)).get(only);
    Map<ByteBuffer, Long> due = new HashMap<>();
    try (var consumer = kafka.consumer("byssus-due-times", Map.of("fetch.max.wait.ms", 10))) {
      PartitionScan.scan(
          consumer,
          only,
          0,
          end,
          record -> {
            due.put(ByteBuffer.wrap(record.key()), ByteBuffer.wrap(record.value()).getLong());
            return true;
          });
    }
    return due.values().stream().allMatch(dueMs -> dueMs > timeMs);
  }
}
