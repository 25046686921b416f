package io.byssus.sinks;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import com.google.common.base.Ticker;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.clustermap.Threads;
import io.byssus.clustermap.health.PartStates;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.model.NamespaceNames;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.definitions.v1.PartStatus.Reason;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.replayer.OffsetBackup;
import io.byssus.replayer.streams.StreamsRemoval;
import io.byssus.runtime.kafka.Topics;
import io.byssus.sinks.tracking.TrackerRun;
import io.byssus.tables.KeyExpression;
import io.byssus.tables.SnapshotRequest;
import io.byssus.tables.SnapshotRequests;
import io.byssus.tables.TableInput;
import io.byssus.tables.TableName;
import io.byssus.tables.TablePatterns;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This process' part of a generation of a sink. */
public final class SinkRun implements GenerationRun {
  private static final Logger log = LoggerFactory.getLogger(SinkRun.class);

  private final SinkNames names;
  private final SinkSpec spec;
  private final ReplayerContext context;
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

  private SinkRun(RunnableGeneration generation, ReplayerContext context) {
    this.context = context;
    spec = (SinkSpec) generation.spec();
    unmatched.addAll(spec.tables());
    names = SinkNames.of(generation, context);
    input = SinkInput.of(spec, names, generation.inputs().get(spec.from()), context);
    backup = new OffsetBackup(context.kafka(), context.clusterName(), names.group());
    var deadLetters =
        new DeadLetterTopic(
            context,
            names.deadLetters(),
            context.metrics().counter("byssus.sink.dead.letters", "sink", names.sink())::increment);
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
    target = target(history);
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
                    !table.from().kind().equals(TableInput.VIEW)
                        || target instanceof CacheInvalidation)
            .map(table -> new ResultRepairLoop(names, history, target, this::generations, context));
    copy = input.copy().map(plan -> TrackerRun.start(plan, context));
  }

  /** Starts it. Only a restored cluster, or a sink with a new login, contacts the target first. */
  public static SinkRun start(RunnableGeneration generation, ReplayerContext context) {
    SharedTargets.requireWritable(
        (SinkSpec) generation.spec(), SinkNames.of(generation, context), context);
    if (generation.connection().previousSpec().isPresent()) {
      TargetLogin.check(
          ((SinkSpec) generation.spec()).target(),
          context.secrets(),
          generation.definition().name());
    }
    SinkRun run = new SinkRun(generation, context);
    run.sink.start();
    run.repairs.ifPresent(ResultRepairLoop::start);
    return run;
  }

  private Set<TopicPartition> assigned() {
    return sink.assigned();
  }

  private List<GenerationDescription> generations() {
    return context.client().definitions().get(TableInput.SINK, names.sink()).generations();
  }

  private SinkTarget target(TopicHistory history) {
    if (spec.target() instanceof SinkSpec.OpenSearch) {
      return new LateWriteGuard(
          OpenSearchTarget.of(spec, names, context),
          history::deletions,
          Clock.systemUTC(),
          Threads.pool("sink-late-writes", 1));
    }
    if (spec.target() instanceof SinkSpec.Redis redis) {
      KeyExpression name = new KeyExpression(redis.key());
      RedisServer server = new RedisServer(redis, context.secrets()::apply, names.sink());
      return redis.mode() == SinkSpec.RedisMode.WRITE
          ? new RedisRows(
              server,
              name,
              names,
              input.generation(),
              context.ownership(),
              () ->
                  RedisRole.of(
                      names.generation(),
                      redis,
                      generations(),
                      () -> backup.isEmpty(names.group())),
              history,
              spec.derived().isPresent() ? Optional.empty() : Optional.of(this::requestSnapshots))
          : new CacheInvalidation(server, name, redis.fillTime());
    }
    if (spec.target() instanceof SinkSpec.Memcached memcached) {
      return new CacheInvalidation(
          new MemcachedServers(memcached.addresses()),
          new KeyExpression(memcached.key()),
          memcached.fillTime());
    }
    return new NamespaceTarget(context.client(), names::namespace);
  }

  /** Requests a snapshot of each captured table of the sink. */
  private void requestSnapshots() {
    try (Topics topics = context.kafka().topics(context.clusterName())) {
      List<SnapshotRequest> requests =
          topics.names().stream()
              .map(input.topics()::table)
              .filter(table -> table.filter(spec::carries).isPresent())
              .map(table -> new SnapshotRequest(table, List.of()))
              .toList();
      log.warn(
          "Requesting new snapshots from change source {}, because Redis may have lost changes",
          spec.from().name());
      new SnapshotRequests(context.kafka()).add(input.topics(), requests);
    } catch (InterruptedException e) {
      throw new InterruptException(e);
    }
  }

  /** Removes what a generation has left. May be repeated, and run by several replayers at once. */
  public static void remove(RunnableGeneration generation, ReplayerContext context) {
    SinkNames names = SinkNames.of(generation, context);
    SinkSpec spec = (SinkSpec) generation.spec();
    List<String> namespaces =
        context.client().admin().listNamespaces().stream()
            .map(namespace -> namespace.settings().name())
            .filter(name -> name.startsWith(names.namespacePrefix()))
            .toList();
    List<String> groups = new ArrayList<>(List.of(names.group()));
    if (spec.derived().isPresent()) {
      // The input may be gone, so it cannot be asked whether its rows expire.
      TrackerRun.remove(names.expiry(), context);
      groups.addAll(ResultRepairLoop.groups(names));
    }
    StreamsRemoval.remove(context, names.group(), groups, namespaces);
    if (spec.target() instanceof SinkSpec.OpenSearch) {
      SharedTargets.removeIndexes(
          names, context.ownership().get(), () -> OpenSearchTarget.of(spec, names, context));
    }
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
      all.addParts(
          unserved(spec.target() instanceof SinkSpec.Redis ? "redis" : "aliases", unserved));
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
                  "some changes could not be written since the sink started; 'byssus changes"
                      + " dead-letters "
                      + names.sink()
                      + "' lists those that remain"));
    }
    unmatched.forEach(entry -> all.addParts(unmatched(entry, ready)));
    if (spec.target() instanceof SinkSpec.Namespaces) {
      sink.complete().stream()
          .sorted(Comparator.comparing(TableName::toString))
          .collect(groupingBy(table -> spec.served(names.sink(), table), TreeMap::new, toList()))
          .forEach((name, tables) -> serve(name, tables, all));
    }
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

  /**
   * A name that several tables would have is requested for none. The control plane never takes a
   * name from a generation that serves, so it stays with the table that had it first.
   */
  private void serve(String name, List<TableName> tables, GenerationReport.Builder all) {
    Optional<String> problem =
        tables.size() > 1
            ? Optional.of(
                ("the tables %s would all be served as %s, but a namespace can hold only one table."
                        + " If one of the tables already uses this name, it keeps the name. Add"
                        + " {database} to namespaces.name, or use separate sinks")
                    .formatted(tables, name))
            : NamespaceNames.problem(name).map(why -> "the namespace name for this table " + why);
    problem.ifPresentOrElse(
        why ->
            all.addParts(
                PartStates.failing(
                    tables.get(0) + " name", Role.AUXILIARY, Reason.NAME_CONFLICT, why)),
        () -> all.putNamespaces(name, names.namespace(tables.get(0))));
  }

  private static PartStatus unserved(String part, String why) {
    return PartStates.failing(part, Role.AUXILIARY, Reason.TARGET_FAILING, why).build();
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
