package io.byssus.signals.run;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.NextWork;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.definitions.family.WorkTopics;
import io.byssus.engine.OffsetBackup;
import io.byssus.engine.PlanAgreement;
import io.byssus.engine.feed.ResultSink;
import io.byssus.engine.feed.ResultTopics;
import io.byssus.engine.streams.BackupClients;
import io.byssus.engine.streams.ExtraThreads;
import io.byssus.engine.streams.RecordGate;
import io.byssus.engine.streams.StreamsLoop;
import io.byssus.engine.streams.StreamsSettings;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.runtime.kafka.Topics;
import io.byssus.signals.epochs.OwnerLoop;
import io.byssus.signals.events.EventPlugins;
import io.byssus.signals.forget.ForgottenUsers;
import io.byssus.signals.plan.Inheritance;
import io.byssus.signals.plan.NeededOffsets;
import io.byssus.signals.plan.SignalDecisions;
import io.byssus.signals.plan.SignalNames;
import io.byssus.signals.plan.SignalPlanner;
import io.byssus.signals.plan.SignalResources;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.topology.EventCounts;
import io.byssus.signals.topology.SignalPlan;
import io.byssus.signals.topology.SignalTopology;
import io.byssus.tables.TopicClock;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.flow.TableFlow;
import io.byssus.tables.plan.GenerationPlan;
import io.byssus.tables.plan.InputTypes;
import io.byssus.tables.types.StoredTypes;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsConfig;

/**
 * This process' part of a generation: the Kafka Streams application, its clock, and the sink that
 * carries its results into namespaces.
 */
public final class SignalRun implements GenerationRun, StreamsLoop.Application {
  private static final Clock CLOCK = Clock.systemUTC();

  private final SignalNames names;
  private final Map<DefinitionName, Integer> inputs;
  private final ReplayerContext context;
  private final EventCounts counts = new EventCounts();
  private final StateCopies copies = new StateCopies();
  private final OffsetBackup backup;
  private final CopyLosses copyLosses;
  private final ForgottenUsers forgotten;
  private final ExtraThreads threads;
  private final RunEnvironment environment;
  private final ResultEraser eraser;
  private final SchemaPrefetch schemas;
  private final RunnableGeneration generation;
  private final PlanAgreement plans;
  private final InputTypes inputTypes;
  private final SignalTypes types;
  private final SignalEpochs epochs;
  private final FirstLoadCheck firstLoad;
  private final UnassignedRows unassigned;
  private final ResultSink sink;
  private final StreamsLoop loop;
  private final SignalMeters meters;
  private final Topics clockTopics;

  /** Has the generation's retraction and gate once its plan is known. */
  private volatile SignalPlan plan;

  /** Not empty while history files or inherited results are copied. */
  private volatile String progress = "";

  private volatile List<String> historyWarnings = List.of();
  private volatile SignalDecisions decisions = SignalDecisions.NONE;

  /** Empty while the time is unknown, because an input is still being built. */
  private volatile Optional<SignalClock> clock = Optional.empty();

  private volatile boolean loading = true;

  // Only for the loop's thread, and set again for each start of the application.
  private Topics topics;
  private SourceWatcher sources;
  private List<TopicPartition> results;
  private boolean markedComplete;

  private SignalRun(
      RunnableGeneration generation,
      ReplayerContext context,
      ForgottenUsers forgotten,
      ExtraThreads threads) {
    EventSpec spec = (EventSpec) generation.spec();
    this.context = context;
    this.forgotten = forgotten;
    this.threads = threads;
    this.inputs = generation.inputs();
    this.names = SignalNames.of(generation, context.clusterName());
    this.plan =
        new SignalPlan(
            spec,
            spec.sources().stream().map(source -> names.events(source, inputs)).toList(),
            names.histories(spec),
            names.tables(spec).stream().map(names.topics()::topic).toList(),
            names.deadLetters(),
            new EventPlugins(context.plugins(), context.classes(), context.secrets()));
    this.clockTopics = context.kafka().topics(context.clusterName(), SignalClock.KAFKA_TIMEOUT);
    this.backup = new OffsetBackup(context.kafka(), context.clusterName(), names.application());
    this.copyLosses = new CopyLosses(names, backup, context);
    this.environment = new RunEnvironment(context, forgotten, this::time, () -> loading);
    environment.use(spec);
    this.eraser = new ResultEraser(names, plan, context, forgotten);
    this.schemas = new SchemaPrefetch(plan);
    this.generation = generation;
    this.plans = new PlanAgreement(generation, context);
    this.inputTypes = new InputTypes(generation, context);
    this.types = new SignalTypes(generation, inputTypes, counts::all);
    this.epochs = new SignalEpochs(generation, names, context);
    this.firstLoad = new FirstLoadCheck(names, inputs, context);
    this.unassigned = new UnassignedRows(names, spec, context.client());
    this.loop = new StreamsLoop(names.application(), this, context);

    this.meters = new SignalMeters(names, context);
    this.sink =
        ResultSink.start(
            names.sinkGroup(),
            names.topics(),
            names.namespaces(spec),
            names.deadLetters(),
            context);
  }

  /** Starts the generation and returns at once. */
  public static SignalRun start(
      RunnableGeneration generation,
      ReplayerContext context,
      ForgottenUsers forgotten,
      ExtraThreads threads) {
    SignalRun run = new SignalRun(generation, context, forgotten, threads);
    run.meters.register(
        run.counts, run.loop, run.copies, run.backup, run.sink, () -> run.problem().isEmpty());
    run.loop.start();
    return run;
  }

  @Override
  public KafkaStreams prepare(Topics opened, Properties settings) throws InterruptedException {
    // Reads stay marked until partitions are assigned, and on a replayer that gets none.
    backup.loadWarnings();
    new SignalSetup(names, plan, context, opened).checkSources();
    Optional<StoredTypes> agreed = agree(opened);
    var setup = new SignalSetup(names, plan, context, opened);
    Map<String, List<TopicPartition>> created =
        resources().owned().create(opened, context.client());
    results = plan.tables().stream().flatMap(table -> created.get(table).stream()).toList();
    Inheritance inheritance = decisions.inheritance();
    try {
      if (inheritance.inherits()) {
        String copying = "copying the results of generation " + inheritance.from() + ": ";
        setup.inherit(
            inheritance.from(), backup, forgotten, count -> progress = copying + count + " so far");
      } else {
        setup.checkOffsets(backup, results);
      }
      historyWarnings = setup.copyHistory(created, text -> progress = text);
    } finally {
      progress = "";
    }
    topics = opened;
    var needed = new NeededOffsets(opened, context.kafka(), names, decisions.starts());
    sources = new SourceWatcher(opened, plan, needed, CLOCK);
    firstLoad.restart();
    markedComplete = false;
    clock = Optional.empty();
    environment.update(opened);
    StreamsSettings.useLargeBatches(settings);
    epochs.start(plan, opened);
    if (plan.gated()) {
      // A task with several inputs must not wait for the records that the gate holds.
      settings.put(StreamsConfig.MAX_TASK_IDLE_MS_CONFIG, StreamsConfig.MAX_TASK_IDLE_MS_DISABLED);
    }
    RecordGate gate = epochs.loop().map(OwnerLoop::gate).orElseGet(schemas::gate);
    return new BackupClients(context.kafka(), backup, gate)
        .afterEachPoll(environment::polled)
        .skipPollIf(environment::takeWaited)
        .newStreams(SignalTopology.of(plan.with(agreed), environment, counts), settings);
  }

  /** Passes the generation's plan to the parts of this run, and returns its types. */
  private Optional<StoredTypes> agree(Topics opened) {
    var flow = FlowContext.of(context, opened);
    GenerationPlan agreed =
        plans.agree(opened, new SignalPlanner(generation, inputTypes, flow)::plan);
    decisions = SignalDecisions.of(agreed);
    plan = plan.with(decisions.retraction()).gated(agreed.marks());
    eraser.use(decisions);
    types.use(agreed.types());
    epochs.use(agreed, flow);
    return agreed.types();
  }

  private SignalResources resources() {
    return new SignalResources(names, plan.spec(), decisions, plan.gated(), inputs);
  }

  private long time(int partition) {
    // The clock of a gated generation ends at the partitions of its input.
    return clock
        .map(SignalClock::time)
        .map(known -> plan.gated() ? known.earliest() : known.time(partition))
        .orElse(Long.MIN_VALUE);
  }

  @Override
  public void look(KafkaStreams streams) throws ExecutionException, InterruptedException {
    copies.look(streams);
    if (sink.ready()) {
      unassigned.update(counts.all(), CLOCK.instant());
    }
    try {
      sources.check();
      environment.update(topics);
      if (clock.isEmpty() || clock.get().topics().haveChanged()) {
        clock = Optional.empty();
        var flow = FlowContext.of(context, clockTopics);
        clock =
            TableFlow.upstream(inputs, flow)
                .map(
                    before ->
                        Stream.concat(
                            before.stream(),
                            resources().computing(clockTopics::partitions).stream()))
                .map(stages -> SignalClock.of(flow, CLOCK, stages.toList()));
      }
      loading = !sink.ready();
      if (clock.isPresent() && step(clock.get().time()) && !markedComplete && loading) {
        markComplete(clock.get().time().earliest());
      }
      clock.ifPresent(known -> eraser.reached(streams, known.time().earliest()));
      clock.ifPresent(known -> copyLosses.store(known.topics().warnings()));
    } catch (ExecutionException | KafkaException e) {
      // For example while Kafka Streams creates its topics.
      if (!(e.getCause() instanceof RetriableException)) {
        throw e;
      }
    }
  }

  @Override
  public boolean awaitsFirstLoad() {
    return loading && !markedComplete;
  }

  @Override
  public boolean isPaused() {
    return !schemas.problem().isEmpty();
  }

  @Override
  public Map<TopicPartition, Long> limits() {
    return epochs.loop().map(OwnerLoop::limits).orElse(Map.of());
  }

  @Override
  public ExtraThreads extraThreads() {
    return threads;
  }

  /** Returns whether all events that existed at the start are processed. */
  private boolean step(TopicClock time) throws ExecutionException, InterruptedException {
    time.step();
    meters.update(time);
    return time.begun();
  }

  private void markComplete(long timeMs) throws ExecutionException, InterruptedException {
    // Without events the clock passes before the application runs, which would serve with an error.
    if (loop.problem().isEmpty() && firstLoad.passes(resources(), topics, timeMs)) {
      epochs
          .loop()
          .ifPresentOrElse(
              owner -> owner.endFirstLoad(results),
              () -> ResultTopics.endBeginning(context.kafka(), results));
      markedComplete = true;
    }
  }

  private String problem() {
    String stopped = progress.isEmpty() ? loop.problem() : "";
    return stopped.isEmpty()
        ? epochs.loop().map(OwnerLoop::problem).orElseGet(schemas::problem)
        : stopped;
  }

  @Override
  public void reconfigure(Object spec) {
    environment.use((EventSpec) spec);
  }

  @Override
  public GenerationReport report() {
    String problem = problem();
    PartStatus.Builder events =
        StreamsLoop.part("events", Role.INPUT, problem)
            .setError(problem.isEmpty() ? firstLoad.refusal() : problem)
            .setProgress(
                progress.isEmpty()
                    ? clock.map(known -> known.obstacle(loading)).orElse("")
                    : progress)
            .setRecords(counts.all())
            .setLagRecords(meters.lag())
            .addAllWarnings(backup.warnings());
    events.addAllWarnings(environment.warnings()).addAllWarnings(historyWarnings);
    clock.stream()
        .flatMap(known -> known.topics().warnings().stream())
        .filter(warning -> !events.getWarningsList().contains(warning))
        .forEach(events::addWarnings);
    eraser.warning().ifPresent(events::addWarnings);
    decisions.inheritance().warning(CLOCK.millis()).ifPresent(events::addWarnings);
    clock.flatMap(known -> plan.retraction().warning(plan.spec())).ifPresent(events::addWarnings);
    counts.warning(names.definition()).ifPresent(events::addWarnings);
    GenerationReport.Builder report = GenerationReport.newBuilder();
    new LostInput(plan.spec(), backup.losses()).addTo(report, events, CLOCK.millis());
    unassigned.addTo(report);
    plans.addTo(report);
    types.addTo(events);
    epochs.addTo(report, events);
    report.addParts(events).addAllParts(sink.parts()).setReady(sink.ready());
    names
        .namespaces(plan.spec())
        .forEach(
            (table, namespace) -> {
              if (sink.complete().contains(table)) {
                report.putNamespaces(names.served(table), namespace);
              }
            });
    return report.build();
  }

  @Override
  public Optional<WorkTopics> workTopics(Topics any) {
    // The clock begins after the plan is known, on which the topology depends.
    return clock
        .map(known -> resources().workTopics())
        .map(work -> epochs.loop().map(owner -> owner.addTo(work)).orElse(work));
  }

  @Override
  public NextWork nextWork(Topics opened) {
    forgotten.refresh(Duration.ZERO, context.kafka(), opened, context.clusterName());
    NextWork own =
        (resources().hasState() ? loop.nextWork(opened) : NextWork.NONE)
            // A sleeping generation keeps its last report.
            .and(NextWork.nowIf(!unassigned.read()))
            .and(new LostInput(plan.spec(), backup.losses()).nextWork(CLOCK.millis()));
    return epochs.loop().map(owner -> owner.nextWork(opened).and(own)).orElse(own);
  }

  @Override
  public void close() {
    meters.close();
    loop.close();
    clockTopics.close();
    epochs.close();
    environment.close();
    types.close();
    eraser.close();
    sink.close();
  }

  @Override
  public long deadLetters() {
    return counts.deadLetters();
  }
}
