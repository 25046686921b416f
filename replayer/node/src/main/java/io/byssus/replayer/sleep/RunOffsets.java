package io.byssus.replayer.sleep;

import com.google.common.collect.Maps;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.NextWork;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.definitions.family.WorkTopics;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.proto.internal.v1.SleepRecord;
import io.byssus.proto.internal.v1.WatchedTopic;
import io.byssus.runtime.kafka.RecordsAhead;
import io.byssus.runtime.kafka.Topics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;

/** Answers the queries of an {@link IdleCheck} from a run and from Kafka. */
final class RunOffsets implements IdleCheck.Run {
  private final RunnableGeneration generation;
  private final GenerationRun run;
  private final ReplayerContext context;

  /** By group, the ends that were last read. */
  private final Map<String, Map<TopicPartition, Long>> endsByGroup = new HashMap<>();

  private final Map<String, RecordsAhead> ahead = new HashMap<>();

  RunOffsets(RunnableGeneration generation, GenerationRun run, ReplayerContext context) {
    this.generation = generation;
    this.run = run;
    this.context = context;
  }

  private <T> T withTopics(Function<Topics, T> query) {
    try (Topics topics =
        context.kafka().topics(context.clusterName(), SleepWatcher.KAFKA_TIMEOUT)) {
      return query.apply(topics);
    }
  }

  /** Whether a run is built, and has no error that a sleep would keep from ending. */
  static boolean isHealthy(GenerationReport report) {
    return report.getReady()
        && report.getPartsList().stream().allMatch(PartStatus::getRunning)
        && report.getPartsList().stream().allMatch(part -> part.getError().isEmpty());
  }

  @Override
  public Optional<SleepRecord> readEnds() {
    return withTopics(topics -> run.workTopics(topics).map(work -> readEnds(work, topics)));
  }

  private SleepRecord readEnds(WorkTopics work, Topics topics) {
    Map<String, TopicDescription> found =
        Maps.uniqueIndex(
            topics.describe(List.copyOf(work.groups().keySet())), TopicDescription::name);
    Map<TopicPartition, Long> ends =
        topics.ends(
            found.values().stream().flatMap(one -> Topics.partitions(one).stream()).toList());
    SleepRecord.Builder record =
        SleepRecord.newBuilder()
            .setGeneration(generation.number())
            .setTopicPrefix(work.prefix())
            .setPrefixDigest(Sleepers.digest(work.topicsWithPrefix()));
    endsByGroup.clear();
    work.groups()
        .forEach(
            (name, groups) -> {
              boolean deferrable = work.isDeferrable(name);
              WatchedTopic.Builder topic =
                  record
                      .addTopicsBuilder()
                      .setName(name)
                      .setDeferrable(deferrable)
                      .setInput(!deferrable && !generation.isNamedIn(name));
              if (!found.containsKey(name)) {
                return;
              }
              topic.setId(found.get(name).topicId().toString());
              for (TopicPartition partition : Topics.partitions(found.get(name))) {
                long end = ends.get(partition);
                topic.addEnds(end);
                groups.forEach(
                    group ->
                        endsByGroup
                            .computeIfAbsent(group, any -> new HashMap<>())
                            .put(partition, end));
              }
            });
    return record.build();
  }

  @Override
  public boolean hasPassedEnds() {
    return isHealthy(run.report())
        && endsByGroup.entrySet().stream().allMatch(of -> hasPassed(of.getKey(), of.getValue()));
  }

  private boolean hasPassed(String group, Map<TopicPartition, Long> ends) {
    RecordsAhead records = ahead.computeIfAbsent(group, any -> new RecordsAhead(context.kafka()));
    return withTopics(topics -> records.behind(topics, group, ends)).isEmpty();
  }

  @Override
  public NextWork nextWork() {
    // Without partitions a run may report no part, and its record would show it as stopped.
    boolean hasStatus =
        run.report().getPartsList().stream()
            .anyMatch(part -> part.getRole() != PartStatus.Role.NOTICE);
    return withTopics(run::nextWork).and(NextWork.elsewhereIf(!hasStatus));
  }
}
