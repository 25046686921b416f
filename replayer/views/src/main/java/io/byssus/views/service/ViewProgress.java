package io.byssus.views.service;

import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.DispatcherContext;
import io.byssus.definitions.family.StoredGenerations;
import io.byssus.keys.TableName;
import io.byssus.model.ByssusException;
import io.byssus.proto.definitions.v1.Freshness;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.InputFreshness;
import io.byssus.proto.internal.v1.ListStoredDefinitionsRequest;
import io.byssus.proto.views.v1.SourceChange;
import io.byssus.proto.views.v1.SourceFreshness;
import io.byssus.runtime.Await;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.TableInput;
import io.byssus.tables.TableKind.Trait;
import io.byssus.tables.TopicClock;
import io.byssus.tables.TopicClock.Stage;
import io.byssus.tables.flow.FlowBarrier;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.flow.StopCheck;
import io.byssus.views.pipeline.ViewFlow;
import io.byssus.views.spec.ViewNames;
import io.byssus.views.spec.ViewResources;
import io.byssus.views.spec.ViewSource;
import io.byssus.views.spec.ViewSpec;
import io.byssus.views.spec.ViewTable;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** How far a view is with what its sources have captured, by the offsets that its tasks commit. */
public final class ViewProgress {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final long STALE_MILLIS = 6_000;

  private final Topics topics;
  private final KafkaClients kafka;

  private final List<ViewSource> sources;
  private final ViewSpec spec;
  private final boolean readsMarks;
  private final ControlPlaneClient controlPlane;
  private final TableGeneration view;
  private final FlowContext flows;

  ViewProgress(Topics topics, DispatcherContext context, TableGeneration view) {
    this.topics = topics;
    this.kafka = context.kafka();
    this.controlPlane = context.controlPlane();
    this.view = view;
    this.flows = FlowContext.of(context, topics);
    var flow = ViewFlow.of(view, flows);
    this.spec = flow.spec();
    this.sources = flow.sources();
    this.readsMarks = flow.layout().marks();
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
      if (!offsets.isEmpty() && !await(barrier(source, offsets)::step, waits)) {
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
    List<Stage> stages = ViewResources.singlePass(spec, source, this::partitions);
    var time = new TopicClock(topics, kafka, Clock.systemUTC(), stages);
    SourceFreshness.Builder freshness = SourceFreshness.newBuilder().setSource(source.name());
    InputFreshness commits = reported(source);
    long ageMs = Math.max(0, Clock.systemUTC().millis() - commits.getAsOfMs());
    // A stale view is unlikely to catch up, and would use the caller's whole deadline.
    boolean stale = !commits.getHeldBy().isEmpty() && ageMs > STALE_MILLIS;
    if (await(time::step, () -> !stale && waits.getAsBoolean())) {
      freshness.setAsOfMs(time.earliest());
    }
    if (commits.getAsOfMs() > 0) {
      freshness.setCommitsAsOfMs(commits.getAsOfMs()).setStalenessMs(ageMs);
    }
    return freshness
        .setRecordsBehind(time.lag())
        .setHeldBy(commits.getHeldBy())
        .setHold(commits.getHold())
        .setAtomicity(spec.isTransactional() && hasCommits(source) ? "transaction" : "row")
        .build();
  }

  /** What replayers have measured for a source; without a time if that is unknown. */
  private InputFreshness reported(ViewSource source) {
    ViewNames names = source.view();
    var request =
        ListStoredDefinitionsRequest.newBuilder()
            .setKind(ViewSpec.NAME)
            .setName(names.view())
            .setWithStatus(true);
    try {
      return StoredGenerations.page(controlPlane, request.build()).getDefinitionsList().stream()
          .flatMap(definition -> definition.getGenerationsList().stream())
          .filter(generation -> generation.getNumber() == names.generation())
          .map(Generation::getFreshness)
          .map(freshness -> ofInput(freshness, source.input()))
          .findFirst()
          .orElse(InputFreshness.getDefaultInstance());
    } catch (ByssusException e) {
      // The lag in the view's own topics is still known.
      return InputFreshness.getDefaultInstance();
    }
  }

  /** A generation that no replayer has measured has an obstacle, but no inputs. */
  private static InputFreshness ofInput(Freshness freshness, DefinitionName input) {
    return freshness.getInputsList().stream()
        .filter(one -> one.getKind().equals(input.kind()) && one.getName().equals(input.name()))
        .findFirst()
        .orElseGet(
            () ->
                InputFreshness.newBuilder()
                    .setAsOfMs(freshness.getAsOfMs())
                    .setHeldBy(freshness.getHeldBy())
                    .setHold(freshness.getHold())
                    .build());
  }

  private boolean hasCommits(ViewSource source) {
    TableGeneration input = flows.generation(source.input(), source.generation());
    if (source.isDerived()) {
      return readsMarks
          && !source.expires()
          && Trait.ATOMICITY.holdsFor(source.input())
          && flows.plan(input).marks();
    }
    return ((ChangeSourceSpec) input.spec()).origin().hasCommits();
  }

  /** The check for holds of a wait that starts now. */
  ViewHolds holds(Executor mayBlock) {
    return new ViewHolds(view, flows, new StopCheck(controlPlane, mayBlock, true));
  }

  List<ViewSource> sources() {
    return sources;
  }

  /** Returns whether a step has succeeded. */
  private static boolean await(BooleanSupplier step, BooleanSupplier waits)
      throws InterruptedException {
    return Await.value(
        Await.FOREVER, POLL_INTERVAL, step::getAsBoolean, done -> done || !waits.getAsBoolean());
  }

  private FlowBarrier barrier(ViewSource source, Map<TopicPartition, Long> ends) {
    List<Stage> stages = ViewResources.stages(spec, List.of(source), sources, this::partitions);
    return new FlowBarrier(flows, Clock.systemUTC(), stages, ends);
  }

  private List<TopicPartition> partitions(String topic) {
    return topics
        .describe(topic)
        .map(Topics::partitions)
        .orElseThrow(() -> new KafkaException("topic " + topic + " does not exist yet"));
  }
}
