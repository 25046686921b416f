package io.byssus.signals.run;

import io.byssus.client.definitions.GenerationDescription;
import io.byssus.client.definitions.GenerationState;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.runtime.kafka.Topics;
import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.SignalSpec;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds out whether a generation would take the place of one that has results of events which are
 * not in their topic any more.
 */
final class LostEvents {
  private final Topics topics;
  private final ReplayerContext context;
  private final Clock clock;

  LostEvents(Topics topics, ReplayerContext context, Clock clock) {
    this.topics = topics;
    this.context = context;
    this.clock = clock;
  }

  /**
   * Why a generation must not be served, with the next step; empty: it may.
   *
   * @param inputs the generations that it reads from
   */
  Optional<String> find(SignalNames names, EventSpec spec, Map<DefinitionName, Integer> inputs) {
    List<String> lost = new ArrayList<>();
    for (EventSource source : spec.sources()) {
      if (source.partial() || !source.history().isEmpty()) {
        continue;
      }
      String topic = names.events(source, inputs);
      if (isLost(topic, spec.lifetime(source))) {
        lost.add("the topic " + topic + " has lost its oldest events");
      } else if (source.input().isPresent()
          && keepsSome(source.input().get(), inputs)
          && isCompacted(topic)) {
        lost.add("the signal " + source.input().get().name() + " keeps only the newest");
      }
    }
    if (lost.isEmpty()) {
      return Optional.empty();
    }
    return context
        .client()
        .definitions()
        .get(names.definition().kind(), names.definition().name())
        .generations()
        .stream()
        .filter(generation -> generation.state() == GenerationState.SERVING)
        .map(GenerationDescription::number)
        .filter(serving -> serving != names.generation())
        .findFirst()
        .map(
            serving ->
                lost.get(0)
                    + ", and generation "
                    + serving
                    + ", which serves, has results of others: name files that have them in"
                    + " 'history', which goes with topics, or set 'partial: true' to do without"
                    + " them");
  }

  /** Whether a signal deletes results that others were made of. */
  private boolean keepsSome(DefinitionName input, Map<DefinitionName, Integer> inputs) {
    return TopicFlow.built(context.client().definitions(), input, inputs.get(input))
        .map(from -> Definitions.readStored(from.yaml(), SignalSpec.KIND).count() > 0)
        .orElse(false);
  }

  /** Whether Kafka has removed what was deleted: some at the beginning is missing. */
  private boolean isCompacted(String topic) {
    return offsets(topics.partitions(topic), OffsetSpec.forTimestamp(0)).values().stream()
        .anyMatch(first -> first.offset() > 0);
  }

  /** Whether events are gone whose results would still be kept. */
  private boolean isLost(String topic, Optional<Duration> lifetime) {
    List<TopicPartition> partitions = topics.partitions(topic);
    boolean any =
        offsets(partitions, OffsetSpec.earliest()).values().stream()
            .anyMatch(first -> first.offset() > 0);
    if (!any || lifetime.isEmpty()) {
      return any;
    }
    long kept = clock.millis() - lifetime.get().toMillis();
    // Of a partition without records nobody knows how old they were.
    return offsets(partitions, OffsetSpec.forTimestamp(0)).values().stream()
        .anyMatch(first -> first.timestamp() < 0 || first.timestamp() > kept);
  }

  private Map<TopicPartition, ListOffsetsResultInfo> offsets(
      List<TopicPartition> partitions, OffsetSpec spec) {
    Map<TopicPartition, OffsetSpec> question = new HashMap<>();
    partitions.forEach(partition -> question.put(partition, spec));
    return Topics.get(topics.admin().listOffsets(question).all(), "read offsets of " + partitions);
  }
}
