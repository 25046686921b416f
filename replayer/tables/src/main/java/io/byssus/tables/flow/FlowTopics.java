package io.byssus.tables.flow;

import io.byssus.definitions.CopiedTopic;
import io.byssus.definitions.family.CopyProgress;
import io.byssus.runtime.FaultPoint;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.TopicClock.Stage;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Uuid;

/**
 * The event topics of a flow's stages. Unlike the cluster's own topics, they can get more
 * partitions, be created again, or be copies that lag behind another Kafka cluster. The methods
 * that block are for one thread.
 */
public final class FlowTopics {
  private static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final FlowContext context;
  private final Clock clock;

  /** By topic, the number of partitions that the stages have. */
  private final Map<String, Integer> partitions = new HashMap<>();

  private final Map<String, Uuid> ids = new HashMap<>();
  private final Map<String, CopiedTopic> copies = new TreeMap<>();
  private long checkAt = System.nanoTime() + CHECK_INTERVAL_NANOS;
  private volatile String obstacle = "";
  private volatile List<String> warnings = List.of();

  /** Takes the topics as they are now. Blocks. */
  public FlowTopics(FlowContext context, Clock clock, List<Stage> stages) {
    this.context = context;
    this.clock = clock;
    stages.stream()
        .flatMap(stage -> stage.partitions().stream())
        .filter(one -> !Topics.isInternal(context.clusterName(), one.topic()))
        .forEach(one -> partitions.merge(one.topic(), one.partition() + 1, Math::max));
    for (String topic : partitions.keySet()) {
      CopiedTopic.ofCopy(context.clusterName(), topic).ifPresent(of -> copies.put(topic, of));
    }
    describe().forEach(topic -> ids.put(topic.name(), topic.topicId()));
  }

  private List<TopicDescription> describe() {
    return context.topics().describe(List.copyOf(partitions.keySet()));
  }

  /**
   * Whether the stages and the offsets that were read from them are outdated. Queries Kafka at most
   * every five seconds.
   */
  public boolean haveChanged() {
    if (System.nanoTime() - checkAt < 0) {
      return false;
    }
    checkAt = System.nanoTime() + CHECK_INTERVAL_NANOS;
    List<TopicDescription> found = describe();
    return found.size() != ids.size()
        || found.stream()
            .anyMatch(
                topic ->
                    !topic.topicId().equals(ids.get(topic.name()))
                        || topic.partitions().size() != partitions.get(topic.name()));
  }

  /**
   * The time before which the stages' partitions have all events of other clusters: {@link
   * Long#MAX_VALUE} without copies, and 0 if it is unknown. Blocks if there are copies.
   */
  public long copiedMs() {
    if (copies.isEmpty() || FaultPoint.IGNORE_COPY_TIME.isPlanted()) {
      return Long.MAX_VALUE;
    }
    Map<String, CopyProgress> all = CopyProgress.read(context.topics(), context.clusterName());
    long earliestMs = Long.MAX_VALUE;
    List<String> found = new ArrayList<>();
    for (Map.Entry<String, CopiedTopic> copy : copies.entrySet()) {
      CopyProgress progress = all.getOrDefault(copy.getKey(), CopyProgress.UNKNOWN);
      found.addAll(progress.warnings());
      // Some events before that time can be in a partition that the stages do not have yet.
      long timeMs = progress.partitions() > partitions.get(copy.getKey()) ? 0 : progress.asOfMs();
      if (timeMs < earliestMs) {
        earliestMs = timeMs;
        obstacle = progress.freshness(copy.getValue(), clock.millis()).getHeldBy();
      }
    }
    warnings = List.copyOf(found);
    return earliestMs;
  }

  /** What held the earliest copy in the last {@link #copiedMs}; empty if nothing did. */
  public String obstacle() {
    return obstacle;
  }

  /** The warnings of the copies in the last {@link #copiedMs}. */
  public List<String> warnings() {
    return warnings;
  }
}
