package io.byssus.views.run;

import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.WriteOptions;
import io.byssus.clustermap.Threads;
import io.byssus.definitions.family.NextWork;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.WorkTopics;
import io.byssus.engine.OffsetBackup;
import io.byssus.engine.feed.ResultSink;
import io.byssus.engine.feed.SinkFeed;
import io.byssus.engine.feed.SinkTarget;
import io.byssus.engine.letters.DeadLetterTopic;
import io.byssus.engine.tracking.ExpiringCopy;
import io.byssus.engine.tracking.TrackerPlan;
import io.byssus.engine.tracking.TrackerRun;
import io.byssus.keys.TableName;
import io.byssus.proto.definitions.v1.Guarantee;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.SourceDatabases;
import io.byssus.tables.SourceWeights;
import io.byssus.tables.TableInput;
import io.byssus.tables.cuts.CutInput;
import io.byssus.views.pipeline.Affected;
import io.byssus.views.pipeline.CachingRowStore;
import io.byssus.views.pipeline.DocumentBuilder;
import io.byssus.views.pipeline.DocumentTemplate;
import io.byssus.views.pipeline.PageFollower;
import io.byssus.views.pipeline.RowIndexer;
import io.byssus.views.pipeline.RowWeigher;
import io.byssus.views.pipeline.UnknownKeys;
import io.byssus.views.pipeline.ViewPlan;
import io.byssus.views.rows.FilterFailureStore;
import io.byssus.views.rows.KeyScan;
import io.byssus.views.rows.MigrationSweeps;
import io.byssus.views.rows.RowTarget;
import io.byssus.views.rows.StoredRows;
import io.byssus.views.spec.ViewNames;
import io.byssus.views.spec.ViewSource;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This process' tasks for a generation of a view, which all replayers divide among themselves. */
final class ViewTasks implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ViewTasks.class);

  /** Of the rows that refer to a changed one, so many are followed at once. */
  private static final int PAGE_SIZE = NotificationThrottle.BATCH;

  /** Workers, and rounds of indexing. Two at least: one computes while the other waits. */
  private static final int AT_A_TIME =
      Math.max(2, Math.min(4, Runtime.getRuntime().availableProcessors() / 2));

  /** Stands among the mirrored rows once every root row was notified; no row has such a key. */
  private static final Key BACKFILLED = Key.of("backfill", "done");

  private final Map<ViewSource, TrackerRun> copiers = new LinkedHashMap<>();
  private final Map<ViewSource, SinkFeed> indexers = new LinkedHashMap<>();
  private final List<CapturedLoad> loads = new ArrayList<>();
  private final List<LongSupplier> deadLetters = new ArrayList<>();
  private final LongAdder documents = new LongAdder();
  private final Optional<PageTarget> pages;
  private final List<ViewWorker> workers = new ArrayList<>();
  private final List<DocumentTemplate> templates = new ArrayList<>();
  private final Namespace rows;
  private final OffsetBackup backup;
  private final ViewInputs inputs;
  private final ViewPlan plan;
  private final BooleanSupplier building;
  private final NotificationSender sender;
  final UnknownKeys unknownKeys;
  final Guarantee guarantee;

  /** Closed from the last to the first. */
  private final Deque<AutoCloseable> parts = new ArrayDeque<>();

  /**
   * Starts them; returns at once.
   *
   * @param building whether the generation is incomplete, so that {@link #backfill} is still to
   *     come or under way
   */
  ViewTasks(
      ViewInputs inputs,
      SourceDatabases databases,
      Topics topics,
      ReplayerContext context,
      BooleanSupplier building) {
    ViewNames names = inputs.names();
    // What can fail comes before what must be closed.
    for (int number = 0; number < Math.min(AT_A_TIME, inputs.partitions()); number++) {
      templates.add(inputs.template(context));
    }
    boolean transactional = inputs.spec().isTransactional();
    Map<ViewSource, CutInput> cuts = inputs.cuts(topics, context);
    guarantee = inputs.guarantee(cuts.values());
    rows = context.client().namespace(names.rowNamespace());
    var filterFailure = new FilterFailureStore(rows, inputs.plan());
    ExecutorService threads = Threads.perTask("view-" + names.view());
    parts.push(threads::shutdownNow);
    StoredRows stored = closing(new StoredRows(rows, building));
    var store = new CachingRowStore(stored);
    sender = closing(new NotificationSender(context.kafka(), names, inputs.partitions()));

    this.inputs = inputs;
    this.plan = inputs.plan();
    this.building = building;
    unknownKeys = new UnknownKeys(plan, stored);
    closing(
        ServiceLoop.named(names.application() + "-unknown-keys")
            .interval(Duration.ofSeconds(1))
            .build(() -> unknownKeys.update(Instant.now()))
            .start());
    backup = new OffsetBackup(context.kafka(), context.clusterName(), names.application());

    pages =
        inputs.spec().hasPages()
            ? Optional.of(startPager(inputs, stored, topics, context))
            : Optional.empty();
    var weigher = new RowWeigher(plan, closing(new SourceWeights(databases))::of);
    RowTarget.OldRows oldRows =
        RowTarget.OldRows.of(
            plan, store, new SweepScans(reader -> KeyScan.rows(rows, reader), threads));
    // An owner has no other replayers beside it, and computes no documents while it indexes.
    int rounds = transactional ? 2 * AT_A_TIME : AT_A_TIME;
    IndexQueue indexer =
        new IndexQueue(new RowIndexer(plan, store, sender, PAGE_SIZE)::index, threads, rounds);
    Map<CutInput, SinkFeed> limited = new LinkedHashMap<>();
    for (ViewSource source : inputs.sources()) {
      if (source.expires()) {
        TableInput table = TableInput.derived(source.input());
        TrackerPlan copy =
            ExpiringCopy.plan(
                ViewSource.copier(names, source.input()),
                table,
                source.topics().topic(table.table()));
        copiers.put(source, closing(TrackerRun.start(copy, context)));
      }
      var target =
          new RowTarget(
              inputs.numbers(source),
              source.isDerived(),
              indexer::add,
              weigher,
              oldRows,
              threads,
              building.getAsBoolean());
      if (transactional) {
        var unblocked = new MigrationSweeps(target, source.topics(), sender.producer(), threads);
        indexers.put(source, limitedFeed(source, unblocked, context));
        limited.put(cuts.get(source), indexers.get(source));
      } else {
        target.uses(inputs.columns().of(source));
        indexers.put(source, startFeed(source, target, context));
      }
      if (!source.isDerived()) {
        loads.add(new CapturedLoad(source, indexers.get(source)));
      }
    }
    List<DocumentBuilder> builders =
        templates.stream().map(template -> new DocumentBuilder(plan, store, template)).toList();
    Supplier<DocumentWriter> writers =
        () -> new DocumentWriter(context.kafka(), names, backup, filterFailure, documents);
    if (transactional) {
      var shared = new EpochLoop.Parts(store, indexer, sender, builders, writers, threads);
      var marks = new MarkWriter(inputs, topics, sender, building);
      Optional<MarkWriter> used = Optional.of(marks).filter(any -> inputs.hasMarks());
      workers.add(new EpochLoop(context.kafka(), names, new EpochInputs(limited), used, shared));
    } else {
      for (DocumentBuilder builder : builders) {
        workers.add(new DocumentLoop(context.kafka(), names, writers, builder, workers.size()));
      }
    }
    pages.ifPresent(PageTarget::start);
    workers.forEach(worker -> closing(worker).start());
  }

  private PageTarget startPager(
      ViewInputs inputs, StoredRows stored, Topics topics, ReplayerContext context) {
    ViewNames names = inputs.names();
    var target =
        new PageTarget(
            names.pagers(),
            new PageFollower(plan, stored, sender, PAGE_SIZE),
            new NotificationThrottle(topics, names, inputs.partitions()));
    ResultSink pager =
        closing(
            ResultSink.start(
                names.pagers(),
                backup,
                names.topics(),
                Set.of(names.pages()),
                target,
                names.deadLetters(),
                context));
    deadLetters.add(pager::deadLetters);
    return target;
  }

  private SinkFeed startFeed(ViewSource source, RowTarget target, ReplayerContext context) {
    ResultSink sink =
        closing(
            ResultSink.start(
                source.indexers(),
                backup,
                source.indexedTopics(),
                source.tables(),
                target,
                source.view().deadLetters(),
                context));
    deadLetters.add(sink::deadLetters);
    return sink.feed();
  }

  private SinkFeed limitedFeed(ViewSource source, SinkTarget target, ReplayerContext context) {
    var letters = closing(new DeadLetterTopic(context, source.view().deadLetters(), () -> {}));
    deadLetters.add(letters::count);
    return SinkFeed.limited(
        context.kafka(),
        source.indexers(),
        backup,
        source.indexedTopics(),
        inputs.columns().of(source),
        target,
        letters);
  }

  private <T extends AutoCloseable> T closing(T part) {
    parts.push(part);
    return part;
  }

  /** Whether all tables are mirrored, as far as they went when their snapshots had ended. */
  boolean mirrored() {
    return indexers.values().stream().allMatch(SinkFeed::ready);
  }

  /** Has the sources copy the tables that are not mirrored yet before their other tables. */
  void requestTables(Topics topics) {
    loads.forEach(load -> load.request(topics, sender.producer()));
  }

  /** The generations of the change sources whose tables are all mirrored. */
  List<Integer> loadedInputs() {
    return loads.stream()
        .filter(load -> load.missing().isEmpty())
        .map(CapturedLoad::generation)
        .toList();
  }

  /** Sets the action that runs when {@link #mirrored} may have become true. It must not block. */
  void onMirrored(Runnable action) {
    indexers.values().forEach(indexer -> indexer.onReady(action));
  }

  /** Whether this process is the one that does what needs to be done once. */
  boolean leads() {
    return workers.stream().anyMatch(ViewWorker::leads);
  }

  /** Notifies every root row, unless some replayer has done that; returns when it is durable. */
  void backfill() {
    if (rows.get(BACKFILLED, StoredRows.BACKGROUND).isEmpty()) {
      KeyScan.roots(rows, some -> sender.send(new Affected(some, List.of())));
      rows.put(BACKFILLED, new byte[0], WriteOptions.defaults().withVersion(1));
    }
  }

  WorkTopics workTopics() {
    WorkTopics work = inputs.workTopics();
    workers.forEach(worker -> worker.addTo(work));
    return work;
  }

  NextWork nextWork(Topics topics) {
    // The report stays as it is during a sleep.
    unknownKeys.scan();
    return Stream.concat(
            copiers.values().stream().map(one -> one.nextWork(topics)),
            workers.stream().map(one -> one.nextWork(topics)))
        .reduce(NextWork.NONE, NextWork::and);
  }

  List<PartStatus> parts() {
    List<PartStatus> all = new ArrayList<>();
    copiers.forEach((source, copier) -> all.add(copier.status("expiry of " + source.name())));
    indexers.forEach(
        (source, indexer) -> {
          for (PartStatus part : indexer.parts()) {
            // The results of two definitions can have the same table name.
            all.add(source.isDerived() ? part.toBuilder().setPart(source.name()).build() : part);
          }
        });
    return all;
  }

  long documents() {
    return documents.sum();
  }

  long failures() {
    return templates.stream().mapToLong(DocumentTemplate::failures).sum() + plan.filterFailures();
  }

  long deadLetters() {
    return deadLetters.stream().mapToLong(LongSupplier::getAsLong).sum();
  }

  /** Adds how the computation of documents goes. */
  void report(PartStatus.Builder documents) {
    documents.setRecords(documents()).addAllWarnings(backup.warnings());
    if (!plan.layout().rowReason().isEmpty()) {
      String notice = "atomicity: row, because " + plan.layout().rowReason();
      if (building.getAsBoolean()) {
        documents.addWarnings(
            "the view gets "
                + notice
                + ", so documents can show part of a transaction; set 'atomicity: transaction' if"
                + " it may pause while capture reads rows again");
      } else {
        documents.setProgress(notice);
      }
    }
    List<String> holds = workers.stream().flatMap(worker -> worker.heldBy().stream()).toList();
    if (!building.getAsBoolean()) {
      documents.addAllWarnings(holds);
    } else if (documents.getProgress().isEmpty()) {
      documents.setProgress(holds.isEmpty() ? loadProgress() : String.join("; ", holds));
    }
    String problems =
        Stream.concat(
                workers.stream().map(ViewWorker::problem), pages.stream().map(PageTarget::problem))
            .filter(problem -> !problem.isEmpty())
            .distinct()
            .collect(Collectors.joining("; "));
    if (!problems.isEmpty()) {
      documents.setRunning(false).setError(problems);
    }
    templates.stream()
        .map(DocumentTemplate::problem)
        .filter(problem -> !problem.isEmpty())
        .findFirst()
        .ifPresent(
            problem ->
                documents.addWarnings(
                    "failed to compute a document or one of its fields: " + problem));
    if (!plan.problem().isEmpty()) {
      documents.addWarnings(plan.problem());
    }
  }

  private String loadProgress() {
    String missing =
        loads.stream()
            .flatMap(load -> load.missing().stream())
            .map(TableName::toString)
            .collect(Collectors.joining(", "));
    return missing.isEmpty() ? "" : "first load, which needs the snapshot of " + missing;
  }

  @Override
  public void close() {
    while (!parts.isEmpty()) {
      try {
        parts.pop().close();
      } catch (Exception e) {
        log.warn(
            "Failed to close a resource while stopping a view on this replayer; shutdown continues",
            e);
      }
    }
  }
}
