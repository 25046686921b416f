package io.byssus.sinks.webhook;

import io.byssus.clustermap.health.PartStates;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.NextWork;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.definitions.family.WorkTopics;
import io.byssus.engine.OffsetBackup;
import io.byssus.engine.PlanAgreement;
import io.byssus.engine.feed.ResultSink;
import io.byssus.engine.feed.ResultTopics;
import io.byssus.engine.tracking.TrackerPlan;
import io.byssus.engine.tracking.TrackerRun;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.definitions.v1.PartStatus.Reason;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.kafka.Topics;
import io.byssus.sinks.SinkNames;
import io.byssus.sinks.SinkSpec;
import io.byssus.sinks.delivery.Cursor;
import io.byssus.sinks.delivery.DeliveryQueue;
import io.byssus.sinks.delivery.ReceiverState;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.TableInput;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.plan.GenerationPlan;
import io.byssus.tables.plan.InputTypes;
import io.byssus.tables.types.ReleasedValues;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Runs a generation of a webhook. Its tracker always runs. Its sender runs after the first load:
 * always if it stores responses, and otherwise only while the generation serves. Owns the thread
 * that decides this.
 */
public final class WebhookRun implements GenerationRun {
  private static final Clock CLOCK = Clock.systemUTC();
  private static final Duration WAITING = Duration.ofMillis(200);
  private static final Duration IDLE = Duration.ofMillis(500);

  private final int number;
  private final WebhookSpec spec;
  private final WebhookNames names;
  private final String input;
  private final ReplayerContext context;
  private final RunnableGeneration generation;
  private final PlanAgreement plans;
  private final WebhookFormat format;
  private final boolean roundsTotals;
  private final WebhookSecrets secrets;
  private final WebhookMeters meters;
  private final TrackerPlan tracked;
  private final TrackerRun tracker;
  private final Optional<ResultSink> results;
  private final ServiceLoop loop;
  private final HandoverRun handovers;
  private volatile Optional<SenderLoop> sender = Optional.empty();
  private volatile GenerationState state;
  private volatile boolean urlReplaced;
  private volatile boolean loaded;
  private volatile long loadLag;
  private volatile String progress = "";

  /** The copy of the sending group's offsets, which also has the warnings of its series. */
  private volatile Optional<OffsetBackup> offsets = Optional.empty();

  private WebhookRun(RunnableGeneration generation, ReplayerContext context) {
    var sink = (SinkSpec) generation.spec();
    this.number = generation.number();
    this.spec = (WebhookSpec) sink.target();
    this.names = new WebhookNames(context.clusterName(), generation.definition().name());
    this.input = names.input(sink, generation.inputs());
    this.context = context;
    this.state = generation.state();
    this.generation = generation;
    this.plans = new PlanAgreement(generation, context);
    this.format =
        new WebhookFormat(
            sink.from(),
            spec.body(),
            spec.columns(sink).named(),
            () -> agree().types().map(types -> types.input(sink.inputTables().getFirst())));
    this.roundsTotals =
        !generation.typed() && !spec.body().isEmpty() && ReleasedValues.hasTotals(sink.from());
    this.secrets = new WebhookSecrets(spec, context.secrets());
    this.loop =
        ServiceLoop.named(names.application(number))
            .backoff(Duration.ofMillis(500), Duration.ofSeconds(5))
            .onExit(this::stopSender)
            .closeTimeout(Duration.ofSeconds(15))
            .build(this::run);
    this.handovers =
        new HandoverRun(number, spec, context, loop, () -> state == GenerationState.SERVING);
    this.meters =
        new WebhookMeters(context.metrics(), names.sink(), number, this::status, this::lag);
    this.tracked =
        new TrackerPlan(
            names.tracker(number),
            input,
            sink.derived().isPresent(),
            names.changes(number),
            OptionalInt.of(WebhookNames.PARTITIONS),
            ResultTopics.SETTINGS,
            format);
    this.tracker = TrackerRun.start(tracked, context);
    this.results = spec.store() ? Optional.of(serveResults()) : Optional.empty();
  }

  /** Starts this process's part of a generation; returns at once. */
  public static WebhookRun start(RunnableGeneration generation, ReplayerContext context) {
    context.ownership().get().requireTakeOver("the original cluster may call the same webhook");
    var run = new WebhookRun(generation, context);
    run.loop.start();
    return run;
  }

  private ResultSink serveResults() {
    TableInput table = names.results();
    return ResultSink.start(
        names.application(number),
        TableInput.topics(names.cluster(), table.from(), number),
        Map.of(table.table(), names.resultNamespace(number)),
        SinkNames.of(generation, context).deadLetters(),
        context);
  }

  /** The tracker calls this once its input exists, because only then are the types known. */
  private GenerationPlan agree() {
    try (Topics topics = context.kafka().topics(names.cluster())) {
      var planner =
          new WebhookPlanner(
              generation, new InputTypes(generation, context), FlowContext.of(context, topics));
      GenerationPlan plan = plans.agree(topics, planner::plan);
      loop.wakeUp();
      return plan;
    }
  }

  private void run() {
    try (Topics topics = context.kafka().topics(names.cluster())) {
      var loadEnds = new LoadEnds(names, topics, context.kafka());
      var outputs = new TrackerOutputs(names, topics, context, CLOCK);
      Optional<Integer> planned = outputs.series(number);
      while (planned.isEmpty()) {
        if (!loop.pause(IDLE)) {
          return;
        }
        planned = outputs.series(number);
      }
      int series = planned.get();
      var resources = new WebhookResources(names, spec.store());
      resources.series(series).create(topics, context.client());
      resources
          .generation(number, tracked.topics(WebhookNames.PARTITIONS))
          .create(topics, context.client());
      String group = spec.store() ? names.caller(number) : names.sender(series);
      OffsetBackup backup =
          offsets.orElseGet(() -> new OffsetBackup(context.kafka(), names.cluster(), group));
      backup.loadWarnings();
      offsets = Optional.of(backup);
      handovers.check(state, series, group, topics);
      if (loadEnds.find(number).isEmpty() && !awaitLoad(loadEnds, outputs, backup)) {
        return;
      }
      loaded = true;
      boolean wasKept = false;
      do {
        boolean kept = spec.store() && state == GenerationState.KEPT;
        if (!spec.store() && state != GenerationState.SERVING) {
          stopSender();
        } else if (sender.isEmpty()) {
          var plan = new SenderPlan(names, number, series, spec, input, first(series, loadEnds));

          var created = new SenderLoop(plan, backup, meters, this::defersCalls, context, CLOCK);
          sender = Optional.of(created.start());
        } else {
          handovers.step(sender.get(), outputs, topics, backup);
        }
        if (kept != wasKept) {
          urlReplaced = kept && outputs.serving().filter(this::hasSameUrl).isEmpty();
          wasKept = kept;
        }
        progress = "";
        handovers.reset();
        handovers.check(state, series, group, topics);
        loop.succeeded();
      } while (loop.pause(IDLE));
    }
  }

  /** Whether to wait for the serving generation's response, which is cached under its URL. */
  private boolean defersCalls() {
    return state == GenerationState.KEPT && !urlReplaced;
  }

  private boolean hasSameUrl(TableGeneration generation) {
    return ((SinkSpec) generation.spec()).target() instanceof WebhookSpec other
        && other.url().equals(spec.url());
  }

  /** Returns false if the run was closed meanwhile. */
  private boolean awaitLoad(LoadEnds loadEnds, TrackerOutputs outputs, OffsetBackup backup) {
    progress = "reading the first load of " + input;
    OutputClock clock = outputs.clock(number);
    while (!clock.getAsBoolean()) {
      loadLag = clock.lag();
      loop.succeeded();
      if (!loop.pause(WAITING)) {
        return false;
      }
    }
    loadLag = 0;
    List<Long> ends = outputs.ends(number);
    if (!spec.store() && outputs.servingIsFrozen()) {
      backup.addWarning(WebhookWarnings.recovery(CLOCK.millis(), spec.replay()));
    }
    loadEnds.propose(number, ends);
    return true;
  }

  /** A series begins where its first generation's load ends, even if that one sent nothing. */
  private IntFunction<Cursor> first(int series, LoadEnds loadEnds) {
    Optional<List<Long>> ofSeries = spec.store() ? Optional.empty() : loadEnds.find(series);
    List<Long> ends = ofSeries.or(() -> loadEnds.find(number)).orElseThrow();
    int generation = ofSeries.isPresent() ? series : number;
    boolean replay = spec.replay() && generation == number;
    return partition ->
        spec.store()
            ? Cursor.storing(number, ends.get(partition))
            : Cursor.notifying(generation, ends.get(partition), replay, CLOCK.millis());
  }

  private void stopSender() {
    sender.ifPresent(SenderLoop::close);
    sender = Optional.empty();
  }

  private DeliveryQueue.Status status() {
    return sender
        .map(it -> it.queue().status())
        .orElseGet(() -> new DeliveryQueue.Status(0, 0, Optional.empty(), ReceiverState.AVAILABLE));
  }

  private long lag() {
    return loadLag + sender.map(SenderLoop::lag).orElse(0L);
  }

  @Override
  public void follow(GenerationState newest) {
    if (newest != state) {
      state = newest;
      loop.wakeUp();
    }
  }

  @Override
  public GenerationReport report() {
    GenerationReport.Builder report =
        GenerationReport.newBuilder()
            .setReady(results.map(ResultSink::ready).orElse(loaded))
            .addParts(tracker.status("rows"))
            .addParts(requests());
    plans.addTo(report);
    results.ifPresent(
        sink -> {
          report.addAllParts(sink.parts());
          if (sink.complete().contains(names.results().table())) {
            report.putNamespaces(names.sink(), names.resultNamespace(number));
          }
        });
    return report.build();
  }

  private PartStatus requests() {
    String problem =
        Stream.of(
                secrets.problem(),
                sender.map(SenderLoop::problem).orElse(""),
                loop.lastError(),
                handovers.problem())
            .filter(it -> !it.isEmpty())
            .findFirst()
            .orElse("");
    PartStatus.Builder part =
        PartStates.running("webhook " + spec.address(), Role.SHARE)
            .setRunning(problem.isEmpty())
            .setError(problem)
            .setRecords(meters.accepted())
            .setLagRecords(lag())
            .setProgress(progress.isEmpty() ? handovers.progress() : progress);
    if (problem.isEmpty()) {
      part.setError(ReceiverProblem.of(status()));
      part.setReason(part.getError().isEmpty() ? Reason.REASON_UNSPECIFIED : Reason.TARGET_FAILING);
    }
    if (handovers.isPending() && part.getReason() != Reason.TARGET_FAILING) {
      part.setReason(Reason.AWAITING_HANDOVER)
          .setState(problem.isEmpty() ? PartStatus.State.WAITING : PartStatus.State.FAILING);
    }
    if (!format.problem().isEmpty()) {
      part.addWarnings(
          "a field of 'body' is an error value, because it failed: " + format.problem());
    }
    if (roundsTotals) {
      part.addWarnings(
          ReleasedValues.warning("the totals in 'body'")
              + "To rebuild it, change it, for example by putting an expression in parentheses");
    }
    offsets.map(OffsetBackup::warnings).ifPresent(part::addAllWarnings);
    if (meters.deadLetters() > 0) {
      part.addWarnings(
          "%d changes could not be delivered; 'byssus dead-letters %s' lists those that remain"
              .formatted(meters.deadLetters(), names.sink()));
    }
    return part.build();
  }

  @Override
  public Optional<WorkTopics> workTopics(Topics topics) {
    WorkTopics work = tracker.addTo(new WorkTopics());
    Optional<SenderLoop> sending = sender;
    sending.ifPresent(running -> WebhookResources.addWorkTopics(running.progress().plan(), work));
    boolean sends = spec.store() || state == GenerationState.SERVING;
    return Optional.of(work).filter(any -> loaded && sends == sending.isPresent());
  }

  @Override
  public NextWork nextWork(Topics topics) {
    // A sleeping generation keeps its last report, which must not show a finished handover.
    boolean sending =
        sender
            .filter(running -> handovers.isPending() || !running.progress().isFinished(topics))
            .isPresent();
    return sending ? NextWork.NOW : tracker.nextWork(topics);
  }

  @Override
  public void close() {
    loop.close();
    tracker.close();
    results.ifPresent(ResultSink::close);
    meters.close();
  }

  @Override
  public long deadLetters() {
    return meters.deadLetters();
  }
}
