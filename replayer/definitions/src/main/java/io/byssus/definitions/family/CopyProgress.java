package io.byssus.definitions.family;

import io.byssus.definitions.CopiedTopic;
import io.byssus.proto.definitions.v1.InputFreshness;
import io.byssus.runtime.FreshnessReports;
import io.byssus.runtime.kafka.Topics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * How far the copy of a {@link CopiedTopic} is. It is stored as the metadata of a consumer group's
 * offset in the copy's first partition, so one request reads the progress of all copies, and Kafka
 * deletes it with the copy. A time stays true, so an outdated or missing one only delays readers.
 * See decision 0115.
 *
 * @param asOfMs the copy has every event that was committed before this time; 0 if none is known
 * @param reportedMs when it was stored
 * @param partitions how many partitions hold those events
 * @param obstacle why the time does not advance, on one line; empty if it does
 * @param warnings about events that were not copied, a line each
 */
public record CopyProgress(
    long asOfMs, long reportedMs, int partitions, String obstacle, List<String> warnings) {
  /** The progress of a copy that has stored none. */
  public static final CopyProgress UNKNOWN = new CopyProgress(0, 0, 0, "", List.of());

  /** A running copy stores its progress more often, even while its requests time out. */
  private static final long MAX_SILENCE_MILLIS = 30_000;

  /** Brokers accept 4,096 characters of metadata by default, and the warnings need the rest. */
  private static final int MAX_OBSTACLE_LENGTH = 800;

  public CopyProgress {
    obstacle = obstacle.substring(0, Math.min(obstacle.length(), MAX_OBSTACLE_LENGTH));
    obstacle = obstacle.replace('\n', ' ');
    warnings = List.copyOf(warnings);
  }

  /** Reads the progress of all copies, by their names. Blocks, and fails as {@link Topics} does. */
  public static Map<String, CopyProgress> read(Topics topics, String clusterName) {
    Map<String, CopyProgress> all = new HashMap<>();
    var offsets = topics.admin().listConsumerGroupOffsets(group(clusterName));
    Topics.get(offsets.partitionsToOffsetAndMetadata(), "read the progress of Kafka sources")
        .forEach(
            (partition, offset) -> {
              // A reset of the group's offsets erases the metadata.
              if (offset != null && !offset.metadata().isEmpty()) {
                all.put(partition.topic(), parse(offset.metadata()));
              }
            });
    return all;
  }

  /** Stores the progress of some copies, by their names. Blocks, and fails as {@link #read}. */
  public static void store(Topics topics, String clusterName, Map<String, CopyProgress> progress) {
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    // The offset is the partition's end, so that monitors of consumer groups see no lag.
    topics
        .ends(progress.keySet().stream().map(copy -> new TopicPartition(copy, 0)).toList())
        .forEach(
            (first, end) ->
                offsets.put(first, new OffsetAndMetadata(end, progress.get(first.topic()).text())));
    Topics.get(
        topics.admin().alterConsumerGroupOffsets(group(clusterName), offsets).all(),
        "store the progress in group " + group(clusterName));
  }

  private static String group(String clusterName) {
    return clusterName + ".kafka-sources";
  }

  private String text() {
    return (asOfMs + " " + reportedMs + " " + partitions + "\n" + obstacle + "\n")
        + String.join("\n", warnings);
  }

  private static CopyProgress parse(String text) {
    String[] lines = text.split("\n", 3);
    String[] numbers = lines[0].split(" ", -1);
    return new CopyProgress(
        Long.parseLong(numbers[0]),
        Long.parseLong(numbers[1]),
        Integer.parseInt(numbers[2]),
        lines[1],
        lines[2].lines().toList());
  }

  /** The time and the obstacle, as an input of the copy's readers. */
  public InputFreshness freshness(CopiedTopic topic, long nowMs) {
    String cause =
        nowMs - reportedMs > MAX_SILENCE_MILLIS
            ? "it is paused, has failed, or does not copy topic " + topic.topic()
            : obstacle;
    return InputFreshness.newBuilder()
        .setKind(CopiedTopic.KIND)
        .setName(topic.source())
        .setAsOfMs(asOfMs)
        .setHeldBy(
            cause.isEmpty()
                ? ""
                : FreshnessReports.obstacle(CopiedTopic.KIND, topic.source(), cause))
        .build();
  }
}
