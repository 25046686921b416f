package io.byssus.views.run;

import io.byssus.client.ByssusClientException;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.NextWork;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.definitions.family.WorkTopics;
import io.byssus.engine.PlanAgreement;
import io.byssus.engine.feed.ResultSink;
import io.byssus.engine.feed.ResultTopics;
import io.byssus.engine.streams.StreamsLoop;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.definitions.v1.Guarantee;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.runtime.Meters;
import io.byssus.runtime.PollInterval;
import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.config.ConfigException;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.SourceDatabases;
import io.byssus.tables.TopicClock;
import io.byssus.tables.TopicClock.Stage;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.flow.TableFlow;
import io.byssus.tables.plan.GenerationPlan;
import io.byssus.tables.plan.InputTypes;
import io.byssus.tables.types.StoredTypes;
import io.byssus.views.index.IndexPlan;
import io.byssus.views.pipeline.ViewFlow;
import io.byssus.views.plan.ViewPlanner;
import io.byssus.views.plan.ViewProblems;
import io.byssus.views.spec.ViewNames;
import io.byssus.views.spec.ViewResources;
import io.byssus.views.spec.ViewSource;
import io.byssus.views.spec.ViewSpec;
import io.byssus.views.spec.ViewTable;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a generation of a view: creates its topics, starts its tasks, and has every document
 * computed once its tables are mirrored. Owns one thread; the tasks and the sink have their own.
 */
public final class ViewRun implements GenerationRun {
  static final String DOCUMENTS_PART = "documents";

  private static final Logger log = LoggerFactory.getLogger(ViewRun.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final Clock CLOCK = Clock.systemUTC();

  private final RunnableGeneration generation;
  private final ViewNames names;
  private final ViewSpec spec;
  private final SourceDatabases databases;
  private final ReplayerContext context;
  private final ResultSink sink;
  private final InputTypes types;
  private final PlanAgreement plans;
  private final Meters meters;
  private final ViewLag lag;
  private final ViewProblems problems;
  private final ServiceLoop loop;
  private volatile String problem = StreamsLoop.NOT_STARTED;
  private volatile Optional<ViewTasks> tasks = Optional.empty();
  private volatile boolean refused;

  /** Empty until the documents' type is known, and in a view without indexes. */
  private volatile Optional<IndexRun> indexes = Optional.empty();

  /** Used by the tasks, so it is closed after them; null between runs. */
  private Topics topics;

  private ViewRun(RunnableGeneration generation, ReplayerContext context) {
    this.generation = generation;
    this.spec = (ViewSpec) generation.spec();
    this.types = new InputTypes(generation, context);
    this.plans = new PlanAgreement(generation, context);
    this.databases = types.databases();
    this.problems = new ViewProblems(spec, databases);
    this.names = ViewInputs.names(generation, context);
    this.context = context;
    this.sink =
        ResultSink.start(
            names.sink(),
            names.topics(),
            Map.of(names.documents(), names.documentNamespace()),
            names.deadLetters(),
            context);
    String number = Integer.toUnsignedString(names.generation());
    this.meters = new Meters(context.metrics(), "definition", names.view(), "generation", number);
    this.lag = new ViewLag(CLOCK, meters);
    this.loop =
        ServiceLoop.named(names.application())
            .backoff(Duration.ofMillis(500), Duration.ofSeconds(5))
            .onFailure(this::failed)
            .onExit(this::stop)
            .closeTimeout(Duration.ofSeconds(15))
            .build(this::run);
  }

  /** Starts this process's part of a generation; returns at once. */
  public static ViewRun start(RunnableGeneration generation, ReplayerContext context) {
    ViewRun run = new ViewRun(generation, context);
    run.registerMeters();
    run.loop.start();
    return run;
  }

  /** Removes the generation's topics, groups and namespaces. */
  public static void remove(RunnableGeneration generation, ReplayerContext context) {
    ViewResources.of(ViewInputs.names(generation, context), (ViewSpec) generation.spec(), false)
        .remove(context);
  }

  private void registerMeters() {
    sink.measure(
        meters.latency(
                "byssus.views.latency",
                "Time from detecting that a row change affects a document until the updated"
                    + " document is readable")
            ::record);
    meters
        .counter(
            "byssus.views.documents",
            "Documents written because they changed",
            () -> tasks.map(ViewTasks::documents).orElse(0L))
        .counter(
            "byssus.views.failures",
            "Filters, fields and documents that could not be computed",
            () -> tasks.map(ViewTasks::failures).orElse(0L) + problems.schemaErrors())
        .counter(
            "byssus.views.dead.letters",
            "Rows and documents that are too large or cannot be read",
            this::deadLetters)
        .gauge(
            "byssus.views.running",
            "1 if the view runs on this replayer",
            () -> problem.isEmpty() ? 1 : 0);
  }

  @Override
  public GenerationReport report() {
    PartStatus.Builder documents =
        StreamsLoop.part(DOCUMENTS_PART, Role.INPUT, problem).setRefused(refused);
    lag.report(documents);
    List<String> derived =
        spec.tables().filter(ViewTable::isDerived).map(ViewTable::table).distinct().toList();
    if (!derived.isEmpty() && !isServed()) {
      documents.setProgress("first load, which needs all results of " + String.join(", ", derived));
    }
    GenerationReport.Builder report = GenerationReport.newBuilder();
    plans.addTo(report);
    report.setGuarantee(
        tasks.map(running -> running.guarantee).orElse(Guarantee.getDefaultInstance()));
    tasks.ifPresent(
        running -> {
          report.addAllParts(running.parts()).addAllLoadedInputs(running.loadedInputs());
          running.report(documents);
          report.setLostInput(running.unknownKeys.problem());
        });
    problems.report(documents);
    boolean indexed = indexes.map(IndexRun::ready).orElse(spec.indexes().isEmpty());
    report.addParts(documents).addAllParts(sink.parts()).setReady(sink.ready() && indexed);
    indexes.ifPresent(running -> report.addAllParts(running.parts()));
    if (indexed && sink.complete().contains(names.documents())) {
      report.putNamespaces(names.view(), names.documentNamespace());
    }
    return report.build();
  }

  @Override
  public Optional<WorkTopics> workTopics(Topics any) {
    return tasks.map(ViewTasks::workTopics);
  }

  @Override
  public NextWork nextWork(Topics opened) {
    return tasks
        .map(running -> running.nextWork(opened))
        .orElse(NextWork.NOW)
        .and(indexes.map(IndexRun::prepareSleep).orElse(NextWork.NONE));
  }

  @Override
  public void close() {
    meters.close();
    loop.close();
    sink.close();
  }

  private boolean isServed() {
    return generation.state() != GenerationState.BUILDING || sink.ready();
  }

  private void run() {
    topics = context.kafka().topics(context.clusterName());
    var flows = FlowContext.of(context, topics);
    GenerationPlan agreed =
        plans.agree(topics, new ViewPlanner(generation, types, problems, flows)::plan);
    refused = false;
    ViewInputs inputs =
        ViewInputs.of(
            ViewFlow.of(
                flows.generation(generation.definition(), generation.number()), agreed, flows));
    List<TopicPartition> results =
        ViewResources.of(names, spec, inputs.hasMarks())
            .create(topics, context.client())
            .get(names.topics().topic(names.documents()));
    if (!spec.indexes().isEmpty() && indexes.isEmpty()) {

      var plan = new IndexPlan(spec.indexes(), agreed.types().map(StoredTypes::results));
      indexes = Optional.of(new IndexRun(names, plan, context, () -> !isServed()));
    }

    ViewTasks running = new ViewTasks(inputs, databases, topics, context, () -> !isServed());
    tasks = Optional.of(running);
    running.onMirrored(loop::wakeUp);
    problem = "";
    context.reportChanged().run();
    look(inputs, running, results);
  }

  private void failed(Throwable failure) {
    problem = loop.lastError();
    refused = failure instanceof ConfigException;
    stopTasks();
  }

  private void stop() {
    stopTasks();
    indexes.ifPresent(IndexRun::close);
  }

  private void stopTasks() {
    tasks.ifPresent(ViewTasks::close);
    tasks = Optional.empty();
    if (topics != null) {
      topics.close();
      topics = null;
    }
  }

  /**
   * Once all tables are mirrored and all derived inputs are built, one replayer notifies every
   * document. The first load then also waits for the backlog of those inputs.
   */
  private void look(ViewInputs inputs, ViewTasks running, List<TopicPartition> results) {
    boolean notified = false;
    boolean said = false;
    Optional<TopicClock> clock = Optional.empty();
    var building = new PollInterval(POLL_INTERVAL);
    while (loop.isOpen()) {
      problems.update(inputs.plan(), running.failures(), CLOCK.instant());
      if (running.mirrored()) {
        Optional<List<Stage>> upstream =
            !notified && running.leads() && !isServed()
                ? TableFlow.upstream(inputs.derived(), FlowContext.of(context, topics))
                : Optional.empty();
        if (upstream.isPresent() || clock.isEmpty()) {
          List<Stage> way = new ArrayList<>(upstream.orElse(List.of()));
          way.addAll(stages(inputs.sources(), topics));
          if (upstream.isPresent()) {
            notified = backfill(running);
          }
          clock = Optional.of(new TopicClock(topics, context.kafka(), CLOCK, way));
        }
      } else if (!isServed()) {
        running.requestTables(topics);
      }
      if (clock.isPresent() && step(clock.get()) && notified && !said && !isServed()) {
        ResultTopics.endBeginning(context.kafka(), results);
        said = true;
      }
      if (notified && isServed()) {
        // Replaces the clock, because the lag of the inputs no longer counts as the view's.
        notified = false;
        clock = Optional.empty();
      }
      loop.pause(said || isServed() ? POLL_INTERVAL : building.next());
    }
  }

  /** Returns whether it is done. The tasks go on if it is not. */
  private boolean backfill(ViewTasks running) {
    try {
      running.backfill();
      problem = "";
      return true;
    } catch (ByssusClientException e) {
      problem = "retrying the backfill (the first computation of all documents): " + e.getMessage();
      log.warn("Retrying the backfill of view {}: {}", names.application(), e.toString());
      return false;
    }
  }

  /** Returns whether all is processed that there was when the clock began. */
  private boolean step(TopicClock clock) {
    try {
      clock.step();
      lag.update(clock);
      loop.succeeded();
    } catch (KafkaException e) {
      if (!(e.getCause() instanceof RetriableException)) {
        throw e;
      }
    }
    return clock.begun();
  }

  /** All but the last: documents are carried to where they are served after the beginning, too. */
  private static List<Stage> stages(List<ViewSource> sources, Topics topics) {
    List<Stage> stages = new ArrayList<>();
    for (ViewSource source : sources) {
      List<Stage> way = source.stages(topics::partitions);
      // What follows is the same for all of them.
      stages.removeAll(way);
      stages.addAll(way.subList(0, way.size() - 1));
    }
    return stages;
  }

  @Override
  public long deadLetters() {
    return tasks.map(ViewTasks::deadLetters).orElse(0L) + sink.deadLetters();
  }
}
