package io.byssus.signals.run;

import io.byssus.definitions.CopiedTopic;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.engine.OffsetBackup;
import io.byssus.runtime.kafka.TopicReader;
import io.byssus.runtime.kafka.Topics;
import io.byssus.signals.events.HistoryFolder;
import io.byssus.signals.forget.ForgottenUsers;
import io.byssus.signals.history.HistoryCopy;
import io.byssus.signals.history.HistoryGap;
import io.byssus.signals.history.InheritedResults;
import io.byssus.signals.history.LakeHistory;
import io.byssus.signals.history.SharedCopy;
import io.byssus.signals.plan.SignalNames;
import io.byssus.signals.remote.CopyStarts;
import io.byssus.signals.spec.EventSource;
import io.byssus.signals.topology.SignalPlan;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.TableGeneration;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** The steps before the application of a generation starts. Each may be repeated. */
record SignalSetup(SignalNames names, SignalPlan plan, ReplayerContext context, Topics topics) {
  /**
   * Checks that the events can be read.
   *
   * @throws UnknownTopicOrPartitionException if a source topic does not exist yet
   */
  void checkSources() {
    for (int i = 0; i < plan.events().size(); i++) {
      String topic = plan.events().get(i);
      EventSource source = plan.spec().sources().get(i);
      if (topics.describe(topic).isEmpty()) {
        throw new UnknownTopicOrPartitionException(
            source
                .input()
                .filter(table -> !table.isDerived())
                .map(
                    table ->
                        ("%s has not captured the table %s; processing starts once it has. Check"
                                + " that the table exists, and that 'tables' of the change source"
                                + " includes it")
                            .formatted(table.from(), table))
                .or(() -> source.copied().map(SignalSetup::notCopied))
                .orElse("there is no topic " + topic + "; processing starts once it exists"));
      }
    }
  }

  private static String notCopied(CopiedTopic topic) {
    return ("%s %s has not copied topic %s; processing starts once it has. See 'byssus describe"
            + " %1$s %2$s'")
        .formatted(CopiedTopic.KIND, topic.source(), topic.topic());
  }

  /**
   * Refuses to start a generation that has processed events but has no offsets, which happens if
   * they expired under a release without an {@link OffsetBackup}. Its position cannot be recovered.
   */
  void checkOffsets(OffsetBackup backup, List<TopicPartition> results) {
    String group = names.application();
    // The second check excludes a first commit by another replayer in between.
    if (backup.isEmpty(group) && hasOutput(results) && backup.isEmpty(group)) {
      throw new IllegalStateException(
          "Kafka expired the offsets of consumer group "
              + group
              + " before Byssus had backed them up. This generation is stopped so that it does not"
              + " process events twice; its results are kept. Apply a changed definition to build a"
              + " new generation");
    }
  }

  private boolean hasOutput(List<TopicPartition> results) {
    List<TopicPartition> byUser = topics.partitions(names.byUser());
    // Streams deletes the records of a repartition topic once it has committed them.
    if (topics.offsets(byUser, OffsetSpec.earliest()).values().stream().anyMatch(o -> o > 0)) {
      return true;
    }
    List<TopicPartition> outputs = new ArrayList<>(results);
    outputs.addAll(byUser);
    outputs.addAll(topics.partitions(names.deadLetters()));
    try (var reader = new TopicReader(context.kafka(), names.application() + ".check")) {
      return !reader.scanAll(outputs, record -> ControlRecords.isKey(record.key()));
    }
  }

  /**
   * Copies the history files into their topics, together with the other replayers.
   *
   * @param created the partitions of the generation's topics
   * @param progress receives the text for the generation's status
   * @return the warnings about the history
   */
  List<String> copyHistory(Map<String, List<TopicPartition>> created, Consumer<String> progress)
      throws InterruptedException {
    List<String> warnings = new ArrayList<>();
    LongConsumer copied =
        count -> progress.accept("copying events from files: " + count + " so far");
    for (Map.Entry<String, String> history : plan.histories().entrySet()) {
      List<TopicPartition> copies = created.get(history.getValue());
      Optional<LakeHistory> lake = lake(history.getKey(), copies);
      if (lake.isPresent()) {
        warnings.addAll(lake.get().copy(this::isBuilt, progress));
        continue;
      }

      if (SharedCopy.isDone(topics, history.getValue(), copies) || isBuilt()) {
        continue;
      }
      HistoryFolder folder = new HistoryFolder(context.history());
      List<String> patterns =
          plan.spec().sources().stream()
              .filter(source -> !source.history().isEmpty())
              .filter(source -> names.events(source, Map.of()).equals(history.getKey()))
              .flatMap(source -> source.history().stream())
              .toList();
      var files = new HistoryCopy(topics, context.kafka(), folder, folder.find(patterns));
      try (var copy =
          new SharedCopy(topics, context.kafka(), history.getValue(), copies, files, copied)) {
        copy.run();
      }
    }
    return warnings;
  }

  private Optional<LakeHistory> lake(String events, List<TopicPartition> copies) {
    return names
        .lake(plan.spec(), events)
        .map(
            source ->
                new LakeHistory(
                    topics,
                    context.kafka(),
                    context.secrets(),
                    source,
                    gap(source, events),
                    copies));
  }

  private HistoryGap gap(EventSource source, String events) {
    Optional<CopyStarts> copy =
        source.copied().map(of -> new CopyStarts(context.kafka(), topics, names.cluster(), of));
    return new HistoryGap(topics, events, copy, plan.spec().lifetime(source), Clock.systemUTC());
  }

  /**
   * Copies the results of an earlier generation, together with the other replayers. No event is
   * processed before that is done, so the result of an event always replaces an inherited one.
   *
   * @param copied receives the number of results that this process has copied
   */
  void inherit(int from, OffsetBackup backup, ForgottenUsers forgotten, LongConsumer copied)
      throws InterruptedException {
    List<TopicPartition> work = Topics.partitions(names.inheritance(), 1);
    // The other two conditions outlast the offset that records the end of the copy.
    if (SharedCopy.isDone(topics, names.inheritance(), work)
        || !backup.isEmpty(names.application())
        || isBuilt()) {
      return;
    }
    var results = new InheritedResults(names, from, plan, context, topics, forgotten);
    try (var copy =
        new SharedCopy(topics, context.kafka(), names.inheritance(), work, results, copied)) {
      copy.run();
    }
  }

  /** A built generation has all of its history, and its files may have been deleted since. */
  private boolean isBuilt() {
    return !TableGeneration.fetch(context.controlPlane(), names.definition(), names.generation())
        .building();
  }
}
