package io.byssus.signals.remote;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import io.byssus.definitions.CopiedTopic;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.runtime.kafka.WriteOnceRecord;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;

/**
 * The offsets on the other cluster at which a copy began. A copy's own offsets begin at 0, so they
 * do not show that older events were deleted. The methods block, and fail as {@link Topics} does.
 *
 * @param topics those of this cluster
 */
public record CopyStarts(KafkaClients kafka, Topics topics, String clusterName, CopiedTopic of) {
  /** The topic with the starts of a source's copies, by their topic ids. */
  static String topic(String clusterName, String source) {
    return CopyConfig.positionTopic(clusterName, source) + ".starts";
  }

  /** Call it before the copy gets its first event or its first time. */
  public void store(TopicDescription copy, Map<TopicPartition, Long> starts) {
    Map<Integer, Long> trimmed = new TreeMap<>();
    starts.forEach((partition, offset) -> trimmed.put(partition.partition(), offset));
    trimmed.values().removeIf(offset -> offset == 0);
    if (!trimmed.isEmpty()) {
      record(copy).propose(Joiner.on(' ').withKeyValueSeparator('=').join(trimmed).getBytes(UTF_8));
    }
  }

  /** The first offsets of the partitions that had already lost events, by their numbers. */
  public Map<Integer, Long> read() {
    Map<Integer, Long> starts = new TreeMap<>();
    topics
        .describe(of.copy(clusterName))
        .flatMap(copy -> record(copy).find())
        .map(text -> Splitter.on(' ').withKeyValueSeparator('=').split(new String(text, UTF_8)))
        .orElse(Map.of())
        .forEach((number, offset) -> starts.put(Integer.valueOf(number), Long.valueOf(offset)));
    return starts;
  }

  private WriteOnceRecord record(TopicDescription copy) {
    return WriteOnceRecord.of(
        kafka, topics, topic(clusterName, of.source()), copy.topicId().toString());
  }
}
