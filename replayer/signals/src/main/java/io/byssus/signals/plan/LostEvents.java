package io.byssus.signals.plan;

import io.byssus.definitions.CopiedTopic;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.engine.OffsetBackup;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.runtime.kafka.TopicReader;
import io.byssus.runtime.kafka.Topics;
import io.byssus.signals.remote.CopyStarts;
import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.SignalSpec;
import io.byssus.signals.spec.TableSource;
import io.byssus.tables.DerivedTable;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.TableInput;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.plan.GenerationPlan;
import java.time.Clock;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;

/**
 * Finds out whether a generation would take the place of one that has results of events which are
 * not in their topic any more.
 */
public final class LostEvents {
  private final Topics topics;
  private final FlowContext context;
  private final Clock clock;
  private final TableGeneration serving;
  private final SignalNames servingNames;
  private final Map<DefinitionName, Integer> inputs;
  private final long appliedMs;
  private final EventSpec served;
  private final NeededOffsets needed;

  /**
   * Compares the definition's new generation with the serving one.
   *
   * @param inputs the generations that the new one reads from
   */
  public LostEvents(
      FlowContext context,
      Clock clock,
      TableGeneration serving,
      Map<DefinitionName, Integer> inputs) {
    this.topics = context.topics();
    this.context = context;
    this.clock = clock;
    this.serving = serving;
    this.servingNames =
        new SignalNames(context.clusterName(), serving.definition(), serving.number());
    this.inputs = inputs;
    this.served = (EventSpec) serving.spec();
    this.needed =
        new NeededOffsets(
            topics,
            context.kafka(),
            servingNames,
            GenerationPlan.stored(serving.stored())
                .map(SignalDecisions::of)
                .orElse(SignalDecisions.NONE)
                .starts());
    this.appliedMs =
        TableGeneration.all(context.controlPlane(), serving.definition()).stream()
            .filter(one -> one.building() || one.state() == GenerationState.SERVING)
            .findFirst()
            .map(wanted -> wanted.stored().getAppliedMs())
            .orElse(Long.MAX_VALUE);
  }

  /** Why the new generation must not be served, with the next step; empty if it may. */
  public Optional<String> refusal(EventSpec spec) {
    return spec.sources().stream()
        .filter(source -> !source.partial())
        .flatMap(source -> unsuppliedLoss(spec, source).stream())
        .findFirst()
        .map(
            loss ->
                loss
                    + ", but the serving generation "
                    + serving.number()
                    + " has results computed from the missing events, so the new generation would"
                    + " be incomplete. Set 'partial: true' to accept that. If the source is a"
                    + " topic, you can instead list files that contain those events in 'history'");
  }

  /**
   * Whether a copy that replaces another source may still lack events that the served results have.
   *
   * @param timeMs the time up to which the new generation has processed all events
   */
  public boolean awaitsCopy(EventSpec spec, long timeMs) {
    if (timeMs >= appliedMs || spec.sources().stream().allMatch(one -> one.copied().isEmpty())) {
      return false;
    }
    return spec.sources().stream()
        .filter(source -> source.copied().isPresent() && !isAdded(source, spec, served))
        .anyMatch(source -> served.sources().stream().noneMatch(old -> isSame(old, source)));
  }

  /**
   * Why a generation must not be served whose history should supply lost events, but is mostly
   * unreadable; empty if it may.
   */
  public Optional<String> unreadableHistory(EventSpec spec, SignalNames names) {
    var unreadable = new UnreadableHistory(topics, context.kafka(), names.deadLetters());
    Map<String, String> histories = names.histories(spec);
    return spec.sources().stream()
        .filter(source -> !source.partial() && !source.history().isEmpty())
        .filter(source -> unreadable.test(histories.get(names.events(source, Map.of()))))
        .flatMap(source -> loss(spec, source).stream())
        .findFirst()
        .map(
            loss ->
                ("%s, and most events in 'history' are unreadable; see 'byssus dead-letters %s/%s'."
                        + " Correct the files and list them under new names, or set 'partial:"
                        + " true' to accept incomplete results")
                    .formatted(loss, names.definition().kind(), names.definition().name()));
  }

  /** History files count as complete, unless the serving generation needed more than the same. */
  private Optional<String> unsuppliedLoss(EventSpec spec, EventSource source) {
    if (source.history().isEmpty()) {
      return loss(spec, source);
    }
    return inheritedLoss(source, spec.lifetime(source))
        .filter(
            loss ->
                served.sources().stream().anyMatch(old -> old.history().equals(source.history())));
  }

  /** Which events are lost, regardless of {@code partial} and {@code history}; empty if none. */
  Optional<String> loss(EventSpec spec) {
    return spec.sources().stream().flatMap(source -> loss(spec, source).stream()).findFirst();
  }

  private Optional<String> loss(EventSpec spec, EventSource source) {
    Optional<Duration> lifetime = spec.lifetime(source);
    Optional<TableSource> table = source.table();
    if (table.isPresent() && table.get().needsHistory()) {
      return historyLoss(spec, source).or(() -> inheritedLoss(source, lifetime));
    }
    if (table.isPresent() && !(source.readsResults() && table.get().hasTimeInKey())) {
      // The current rows suffice. Only signals and sessions expire rows without retracting them.
      return source.readsResults()
          ? inputLoss(table.get().input().from(), lifetime)
          : Optional.empty();
    }
    return topicLoss(spec, source)
        .or(() -> inheritedLoss(source, lifetime))
        .or(() -> source.input().flatMap(input -> inputLoss(input.from(), lifetime)));
  }

  private Optional<String> historyLoss(EventSpec spec, EventSource source) {
    if (isAdded(source, spec, served)) {
      return Optional.empty();
    }
    DefinitionName from = source.input().orElseThrow().from();
    TableGeneration input = context.generation(from, inputs.get(from));
    Optional<Duration> rowAge =
        input.spec() instanceof DerivedTable table ? table.rowAge() : Optional.empty();
    boolean sameGeneration =
        served.sources().stream().anyMatch(old -> isSame(old, source))
            && inputs.get(from).equals(serving.inputs().get(from));
    return new TableHistory(source.name(), input.stored().getAppliedMs(), rowAge)
        .loss(clock.millis(), keptMs(historyLifetime(source, spec, served)), sameGeneration);
  }

  /** A version is needed for as long as the results of the events that it is joined to. */
  static Optional<Duration> historyLifetime(EventSource source, EventSpec spec, EventSpec served) {
    return source.mode() == TableSource.Mode.VERSIONS
        ? Stream.of(spec.age(), served.age())
            .flatMap(Optional::stream)
            .min(Comparator.naturalOrder())
        : sharedLifetime(source, spec, served);
  }

  /** A topic that was created after a recovery shows no loss itself. */
  private Optional<String> inheritedLoss(EventSource source, Optional<Duration> lifetime) {
    return serving.stored().getAppliedMs() > keptMs(lifetime)
            && SignalDecisions.inherits(serving, context)
        ? Optional.of("the source " + source.name() + " lacks the events from before a recovery")
        : Optional.empty();
  }

  private Optional<String> inputLoss(DefinitionName input, Optional<Duration> lifetime) {
    int number = inputs.get(input);
    return serving.inputs().getOrDefault(input, number) == number
        ? Optional.empty()
        : incompleteInheritance(input, number, lifetime);
  }

  /** A signal cannot inherit what it had deleted, but its readers may still have results of it. */
  private Optional<String> incompleteInheritance(
      DefinitionName signal, int number, Optional<Duration> lifetime) {
    var generation = context.generation(signal, number);
    if (!signal.kind().equals(SignalSpec.NAME) || !SignalDecisions.inherits(generation, context)) {
      return generation.inputs().entrySet().stream()
          .flatMap(one -> incompleteInheritance(one.getKey(), one.getValue(), lifetime).stream())
          .findFirst();
    }
    SignalSpec spec = Definitions.readStored(generation.yaml(), SignalSpec.KIND);
    boolean expiresEarlier =
        spec.age().isPresent()
            && (lifetime.isEmpty() || spec.age().get().compareTo(lifetime.get()) < 0);
    return spec.count() > 0 || expiresEarlier
        ? Optional.of(
            "the signal "
                + signal.name()
                + " inherited only the results that its 'keepFor' or 'keepLast' had kept")
        : Optional.empty();
  }

  /** Events up to this time have no part in a result any more. */
  private long keptMs(Optional<Duration> lifetime) {
    return lifetime.map(age -> clock.millis() - age.toMillis()).orElse(Long.MIN_VALUE);
  }

  private Optional<String> topicLoss(EventSpec spec, EventSource source) {
    String topic = servingNames.events(source, inputs);
    if (isAdded(source, spec, served)) {
      return Optional.empty();
    }
    long keptMs = keptMs(sharedLifetime(source, spec, served));
    boolean hasTopics = topics.describe(servingNames.results()).isPresent();
    if (needed.areDeleted(topic, keptMs, hasTopics)) {
      return Optional.of("the topic " + topic + " has lost its oldest events");
    }
    Optional<String> uncopied = copyLoss(source, keptMs);
    if (uncopied.isPresent()) {
      return uncopied;
    }
    if (source.input().isPresent()) {
      return source
          .input()
          .map(TableInput::from)
          .filter(input -> keepsSome(input) && isCompacted(topic))
          .map(
              input ->
                  "the signal " + input.name() + " keeps only the newest results of each user");
    }
    if (!hasTopics) {
      // Kafka was replaced before the new generation was applied, so no lost event is newer.
      return appliedMs > keptMs
          ? Optional.of(
              "Kafka does not have the serving generation's topics, so the topic "
                  + topic
                  + " has probably lost its events too")
          : Optional.empty();
    }
    String application = servingNames.application();
    var backup = new OffsetBackup(context.kafka(), context.clusterName(), application);
    if (backup.lastCommitToDeletedTopicMs(application, topic).orElse(keptMs) > keptMs) {
      return Optional.of("the topic " + topic + " was deleted and created again");
    }
    return hasCompactionGap(topic, keptMs)
        ? Optional.of("compaction may have removed events from the topic " + topic)
        : Optional.empty();
  }

  /** Results that were computed from the same copy, without a history, have no other event. */
  private Optional<String> copyLoss(EventSource source, long keptMs) {
    if (source.copied().isEmpty()
        || served.sources().stream()
            .anyMatch(old -> isSame(old, source) && old.history().isEmpty())) {
      return Optional.empty();
    }
    CopiedTopic of = source.copied().get();
    if (needed.precede(
        new CopyStarts(context.kafka(), topics, context.clusterName(), of), keptMs)) {
      return Optional.of("the topic " + of + " had lost its oldest events before it was copied");
    }
    return hasOriginalGap(of.copy(context.clusterName()), keptMs)
        ? Optional.of(
            "compaction or retention may have removed events from the topic "
                + of
                + " before they were copied (its offsets have gaps, which transactions also cause)")
        : Optional.empty();
  }

  /**
   * Whether a copy lacks an original offset before a record that is newer than {@code keptMs}. The
   * source's login need not have the right to read the other topic's cleanup policy.
   */
  private boolean hasOriginalGap(String copy, long keptMs) {
    Map<Integer, Long> last = new HashMap<>();
    try (var reader = new TopicReader(context.kafka(), copy + ".gaps")) {
      return !reader.scanAll(
          topics.partitions(copy),
          record -> {
            long expected = last.getOrDefault(record.partition(), -1L) + 1;
            long offset = CopiedTopic.originalOffset(record.headers()).orElse(expected);
            last.put(record.partition(), offset);
            return offset <= expected || record.timestamp() <= keptMs;
          });
    }
  }

  /**
   * Whether a source is read in addition to those of the served results. One that replaces another
   * may be its copy, and a new join drops the results that find no match.
   */
  static boolean isAdded(EventSource source, EventSpec spec, EventSpec served) {
    return spec.events().contains(source)
        && served.sources().stream().noneMatch(old -> isSame(old, source))
        && served.sources().stream()
            .allMatch(old -> spec.sources().stream().anyMatch(kept -> isSame(old, kept)));
  }

  /** How long an event has a part both in a served result and in a new one; empty: forever. */
  static Optional<Duration> sharedLifetime(EventSource source, EventSpec spec, EventSpec served) {
    Comparator<Optional<Duration>> shortestFirst =
        Comparator.comparing(lifetime -> lifetime.orElse(ChronoUnit.FOREVER.getDuration()));
    Optional<Duration> before =
        served.sources().stream()
            .filter(old -> isSame(old, source))
            .map(served::lifetime)
            .max(shortestFirst)
            .orElse(Optional.empty());
    return Collections.min(List.of(before, spec.lifetime(source)), shortestFirst);
  }

  private static boolean isSame(EventSource one, EventSource other) {
    return one.topic().equals(other.topic()) && one.input().equals(other.input());
  }

  /**
   * Whether a compacted topic lacks an offset before a record that is newer than {@code keptMs}.
   * Compaction does not move a partition's first offset. Transaction markers count as gaps, too.
   */
  private boolean hasCompactionGap(String topic, long keptMs) {
    String policy = topics.config(topic).get(TopicConfig.CLEANUP_POLICY_CONFIG).value();
    if (!policy.contains(TopicConfig.CLEANUP_POLICY_COMPACT)) {
      return false;
    }
    List<TopicPartition> partitions = topics.partitions(topic);
    Map<TopicPartition, Long> next = topics.offsets(partitions, OffsetSpec.earliest());
    needed.read(topic, partitions, keptMs).forEach((at, first) -> next.merge(at, first, Math::max));
    Map<TopicPartition, Long> ends = topics.ends(partitions);
    var uncommitted = Map.of("isolation.level", "read_uncommitted");
    try (var reader =
        new TopicReader(
            context.kafka(), topic + ".gaps", TopicReader.DEFAULT_TIMEOUT, uncommitted)) {
      return !reader.scan(
          Map.copyOf(next),
          ends,
          record ->
              next.put(new TopicPartition(topic, record.partition()), record.offset() + 1)
                      == record.offset()
                  || record.timestamp() <= keptMs);
    }
  }

  /** Whether a signal deletes results that others were made of. */
  private boolean keepsSome(DefinitionName input) {
    var from = context.generation(input, inputs.get(input));
    return !from.building() && from.spec() instanceof SignalSpec signal && signal.count() > 0;
  }

  /** Whether Kafka has removed what was deleted: some at the beginning is missing. */
  private boolean isCompacted(String topic) {
    return topics.offsets(topics.partitions(topic), OffsetSpec.forTimestamp(0)).values().stream()
        .anyMatch(first -> first > 0);
  }
}
