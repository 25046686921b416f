package io.byssus.views.service;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.StoredGenerations;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.model.ByssusException;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.views.v1.SourceChange;
import io.byssus.proto.views.v1.SourceFreshness;
import io.byssus.runtime.Await;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.TableInput;
import io.byssus.tables.TableName;
import io.byssus.tables.TopicClock;
import io.byssus.tables.TopicClock.Stage;
import io.byssus.tables.ViewNames;
import io.byssus.views.spec.ViewSource;
import io.byssus.views.spec.ViewSpec;
import io.byssus.views.spec.ViewTable;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** How far a view is with what its sources have captured, by the offsets that its tasks commit. */
final class ViewProgress {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final Topics topics;
  private final KafkaClients kafka;
  private final Clock clock;
  private final List<ViewSource> sources;
  private final boolean indexed;

  /**
   * Finds the generation of a view that serves.
   *
   * @throws ByssusException DEFINITION_NOT_FOUND or DEFINITION_FROZEN
   */
  ViewProgress(
      Topics topics,
      KafkaClients kafka,
      Clock clock,
      String cluster,
      StoredGenerations views,
      ExpiringInputs expiring,
      String view) {
    Generation generation = views.findRunning(view);
    ViewSpec spec = Definitions.readStored(generation.getYaml(), ViewSpec.KIND);
    Map<DefinitionName, Integer> inputs = new HashMap<>();
    generation
        .getInputsList()
        .forEach(
            input ->
                inputs.put(
                    new DefinitionName(input.getKind(), input.getName()), input.getGeneration()));
    this.topics = topics;
    this.kafka = kafka;
    this.clock = clock;
    var names = new ViewNames(cluster, view, generation.getNumber());
    this.sources = ViewSource.of(names, spec, inputs, expiring::expires);
    this.indexed = !spec.indexes().isEmpty();
  }

  /**
   * Waits until documents show some changes.
   *
   * @param waits whether to wait on
   * @return whether they do
   */
  boolean await(List<SourceChange> changes, BooleanSupplier waits) throws InterruptedException {
    for (SourceChange change : changes) {
      if (sources.stream().noneMatch(source -> isOf(source, change))) {
        throw ByssusException.invalid(
            "changes",
            "the view does not read the source '"
                + change.getSource()
                + "'; it reads "
                + sources.stream().map(ViewSource::name).toList());
      }
    }
    for (ViewSource source : sources) {
      Map<TopicPartition, Long> offsets = new HashMap<>();
      for (SourceChange change : changes) {
        if (isOf(source, change)) {
          offsets.merge(place(source, change), change.getOffset() + 1, Math::max);
        }
      }
      if (!offsets.isEmpty() && !await(clock(source, offsets), waits)) {
        return false;
      }
    }
    return true;
  }

  /** A kind may be written in any letter case. */
  private static boolean isOf(ViewSource source, SourceChange change) {
    return source.isDerived()
        ? source.name().equalsIgnoreCase(change.getSource())
        : source.name().equals(change.getSource());
  }

  /**
   * The table of a change, which is given as {@code DATABASE.TABLE} or {@code KIND/NAME}.
   *
   * @throws IllegalArgumentException if it is neither
   */
  static TableName table(SourceChange change) {
    String text = change.getTable();
    return ViewTable.namesResults(text)
        ? TableInput.derived(TableInput.parse(text)).table()
        : TableName.parse(text);
  }

  private static TopicPartition place(ViewSource source, SourceChange change) {
    TableName table = table(change);
    int generation = source.generation();
    if (!source.tables().contains(table)) {
      throw ByssusException.invalid("changes", "the view does not read " + change.getTable());
    }
    if (generation != change.getGeneration()) {
      throw ByssusException.invalid(
          "changes",
          "the view reads generation "
              + generation
              + " of "
              + source.name()
              + ", not "
              + change.getGeneration());
    }
    return new TopicPartition(source.topics().topic(table), change.getPartition());
  }

  /** How fresh the documents are, as far as that is found out while it may wait. */
  SourceFreshness freshness(ViewSource source, BooleanSupplier waits) throws InterruptedException {
    TopicClock time = clock(source, Map.of());
    SourceFreshness.Builder freshness = SourceFreshness.newBuilder().setSource(source.name());
    if (await(time, waits)) {
      freshness.setAsOfMs(time.earliest());
    }
    return freshness.setRecordsBehind(time.lag()).build();
  }

  List<ViewSource> sources() {
    return sources;
  }

  private boolean await(TopicClock time, BooleanSupplier waits) throws InterruptedException {
    Await.until(Await.FOREVER, POLL_INTERVAL, () -> time.step() || !waits.getAsBoolean());
    return time.begun();
  }

  private TopicClock clock(ViewSource source, Map<TopicPartition, Long> first) {
    List<Stage> stages = new ArrayList<>(source.stages(this::partitions));
    if (indexed) {
      ViewNames view = source.view();
      stages.add(new Stage(view.indexGroup(), partitions(view.topics().topic(view.documents()))));
    }
    return new TopicClock(topics, kafka, clock, stages, first);
  }

  private List<TopicPartition> partitions(String topic) {
    return topics
        .describe(topic)
        .map(Topics::partitions)
        .orElseThrow(() -> new KafkaException("topic " + topic + " does not exist yet"));
  }
}
