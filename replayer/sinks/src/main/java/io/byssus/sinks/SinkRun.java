package io.byssus.sinks;

import com.google.common.base.Ticker;
import io.byssus.clustermap.Threads;
import io.byssus.clustermap.health.PartStates;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.NextWork;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.definitions.family.WorkTopics;
import io.byssus.engine.GenerationResources;
import io.byssus.engine.OffsetBackup;
import io.byssus.engine.feed.ResultSink;
import io.byssus.engine.feed.SinkTarget;
import io.byssus.engine.feed.SinkTopics;
import io.byssus.engine.letters.DeadLetterTopic;
import io.byssus.engine.tracking.TrackerRun;
import io.byssus.keys.TableName;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.definitions.v1.PartStatus.Reason;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.TableKind.Trait;
import io.byssus.tables.TablePatterns;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import org.apache.kafka.common.TopicPartition;

/** Runs this process's part of a sink's generation, whose target is a {@link RowTargetSpec}. */
final class SinkRun implements GenerationRun {
  private final SinkNames names;
  private final SinkSpec spec;
  private final RowTargetSpec targetSpec;
  private final SinkGeneration own;
  private final SinkInput input;
  private final SinkTarget target;
  private final OffsetBackup backup;
  private final ResultSink sink;
  private final Optional<ResultRepairLoop> repairs;
  private final Optional<TrackerRun> copy;
  private final ExecutorService probes = Threads.pool("sink-probe", 1);

  /** The entries of {@code tables} that no captured table has matched so far. */
  private final Set<String> unmatched = new ConcurrentSkipListSet<>();

  private volatile String unserved = "";
  private volatile String progress = "";

  private SinkRun(
      RowTargetSpec targetSpec, RunnableGeneration generation, ReplayerContext context) {
    this.targetSpec = targetSpec;
    own = SinkGeneration.of(generation, context);
    spec = own.spec();
    unmatched.addAll(spec.tables());
    names = own.names();
    input =
        SinkInput.of(
            spec,
            names,
            generation.inputs().get(spec.from()),
            (from, number) -> TableGeneration.fetch(context.controlPlane(), from, number));
    backup = new OffsetBackup(context.kafka(), context.clusterName(), names.group());
    var deadLetters =
        new DeadLetterTopic(
            context,
            names.deadLetters(),
            DeadLetterTopic.counter(context.metrics(), names.sink())::increment);
    var history =
        new TopicHistory(
            context.kafka(),
            input.topics(),
            this::carries,
            this::assigned,
            deadLetters,
            new RejectionPlanner(Ticker.systemTicker()),
            probes,
            Clock.systemUTC());
    target = targetSpec.writer(own, input, history, backup);
    sink =
        new ResultSink(
            names.group(),
            backup,
            spec.derived()
                .map(table -> SinkTopics.of(input.topics(), Set.of(table.table())))
                .orElseGet(() -> SinkTopics.matching(input.topics(), this::carries)),
            measured -> history.guard(target),
            deadLetters,
            context);
    // A view replays its sinks' dead letters itself.
    repairs =
        spec.derived()
            .filter(
                table ->
                    !Trait.DOCUMENTS.holdsFor(table.from()) || target.invalidation().isPresent())
            .map(table -> new ResultRepairLoop(names, history, target, own::generations, context));
    copy = input.copy().map(plan -> TrackerRun.start(plan, context));
  }

  /** Starts it. Only a restored cluster, or a sink with a new login, contacts the target first. */
  static SinkRun start(
      RowTargetSpec targetSpec, RunnableGeneration generation, ReplayerContext context) {
    SinkGeneration own = SinkGeneration.of(generation, context);
    if (context.ownership().get().awaitsTakeOver()) {
      targetSpec.requireUnshared(own);
    }
    if (generation.connection().previousSpec().isPresent()) {
      targetSpec.checkLogin(own.names().sink(), context.secrets());
    }
    SinkRun run = new SinkRun(targetSpec, generation, context);
    run.sink.start();
    run.repairs.ifPresent(ResultRepairLoop::start);
    return run;
  }

  private Set<TopicPartition> assigned() {
    return sink.assigned();
  }

  /** Removes a generation's topics, groups and namespaces. May be repeated, also concurrently. */
  static void remove(RunnableGeneration generation, ReplayerContext context) {
    SinkNames names = SinkNames.of(generation, context);
    List<String> namespaces =
        context.client().admin().listNamespaces().stream()
            .map(namespace -> namespace.settings().name())
            .filter(name -> name.startsWith(names.namespacePrefix()))
            .toList();
    new GenerationResources(names.group(), List.of(), List.of(), namespaces).remove(context);
  }

  @Override
  public void follow(GenerationState state) {
    unserved = state == GenerationState.SERVING ? target.serve(sink.complete()) : "";
    progress = state == GenerationState.SERVING ? target.progress() : "";
  }

  @Override
  public GenerationReport report() {
    // Read first, so that a ready report names every table.
    boolean ready = sink.ready();
    GenerationReport.Builder all =
        GenerationReport.newBuilder().addAllParts(sink.parts()).setReady(ready);
    List<String> missed = backup.warnings();
    if (!missed.isEmpty()) {
      all.addParts(PartStates.running("offsets", Role.NOTICE).addAllWarnings(missed));
    }
    if (!unserved.isEmpty()) {
      all.addParts(unserved(targetSpec.servingPart(), unserved));
    }
    if (!progress.isEmpty()) {
      all.addParts(PartStates.running("rewrite", Role.AUXILIARY).setProgress(progress));
    }
    copy.ifPresent(run -> all.addParts(run.status("expiry")));
    repairs
        .map(ResultRepairLoop::problem)
        .filter(problem -> !problem.isEmpty())
        .ifPresent(problem -> all.addParts(unserved("repair", problem)));
    if (sink.deadLetters() > 0) {
      all.addParts(
          PartStates.running("dead letters", Role.NOTICE)
              .setRecords(sink.deadLetters())
              .addWarnings(
                  "some changes could not be written since the sink started; 'byssus dead-letters "
                      + names.sink()
                      + "' lists those that remain"));
    }
    unmatched.forEach(entry -> all.addParts(unmatched(entry, ready)));
    targetSpec.reportNamespaces(own, sink.complete(), all);
    return all.build();
  }

  private boolean carries(TableName captured) {
    if (spec.derived().isPresent()) {
      return spec.derived().get().table().equals(captured);
    }
    unmatched.removeIf(entry -> new TablePatterns(List.of(entry)).match(captured));
    return spec.carries(captured);
  }

  /** Once the sink is ready, the source has created the topics of all its tables. */
  private PartStatus unmatched(String entry, boolean ready) {
    PartStatus.Builder part = PartStates.running(entry, Role.AUXILIARY);
    String text = spec.from() + " has captured no table that matches " + entry;
    return ready
        ? part.addWarnings(
                text + "; check 'tables', which is case-sensitive, and the source's errors")
            .build()
        : part.setProgress(text + " yet").build();
  }

  private static PartStatus unserved(String part, String why) {
    return PartStates.failing(part, Role.AUXILIARY, Reason.TARGET_FAILING, why).build();
  }

  @Override
  public Optional<WorkTopics> workTopics(Topics topics) {
    var work = new WorkTopics();
    copy.ifPresent(run -> run.addTo(work));
    if (spec.derived().isPresent()) {
      return Optional.of(
          work.read(names.group(), input.topics().topic(spec.derived().get().table())));
    }
    Set<String> all = topics.names();
    all.stream()
        .filter(topic -> input.topics().table(topic).filter(spec::carries).isPresent())
        .forEach(topic -> work.read(names.group(), topic));
    return Optional.of(work.watchNewTopics(input.topics().prefix(), all));
  }

  @Override
  public NextWork nextWork(Topics topics) {
    return NextWork.nowIf(repairs.filter(loop -> loop.mayHaveWork(topics)).isPresent())
        .and(copy.map(run -> run.nextWork(topics)).orElse(NextWork.NONE));
  }

  @Override
  public void close() {
    repairs.ifPresent(ResultRepairLoop::close);
    sink.close();
    probes.shutdownNow();
    copy.ifPresent(TrackerRun::close);
  }

  @Override
  public long deadLetters() {
    return sink.deadLetters();
  }
}
