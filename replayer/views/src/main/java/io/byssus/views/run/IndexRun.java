package io.byssus.views.run;

import io.byssus.clustermap.Threads;
import io.byssus.definitions.family.NextWork;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.engine.OffsetBackup;
import io.byssus.engine.feed.ResultSink;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import io.byssus.runtime.ServiceLoop;
import io.byssus.views.index.IndexPlan;
import io.byssus.views.pipeline.RowIndexer;
import io.byssus.views.rows.StoredRows;
import io.byssus.views.spec.ViewNames;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;

/** This process's part of maintaining the indexes of a generation, from its documents' topic. */
final class IndexRun implements AutoCloseable {
  private static final int MAX_ROUNDS = 2;
  private static final Duration COUNT_INTERVAL = Duration.ofSeconds(5);

  private final IndexPlan plan;
  private final StoredRows store;
  private final ExecutorService threads;
  private final ResultSink sink;
  private final ServiceLoop counter;
  private volatile List<String> warnings = List.of();

  /**
   * Starts it; returns at once.
   *
   * @param building whether the generation is incomplete
   */
  IndexRun(ViewNames names, IndexPlan plan, ReplayerContext context, BooleanSupplier building) {
    this.plan = plan;
    store = new StoredRows(context.client().namespace(names.indexNamespace()), building);
    threads = Threads.perTask("indexes-" + names.view());
    var indexer = new IndexQueue(new RowIndexer(plan, store)::index, threads, MAX_ROUNDS);
    sink =
        ResultSink.start(
            names.indexGroup(),
            new OffsetBackup(context.kafka(), context.clusterName(), names.application()),
            names.topics(),
            Set.of(names.documents()),
            new IndexTarget(plan, indexer),
            names.deadLetters(),
            context);
    counter =
        ServiceLoop.named(names.indexGroup() + "-omitted")
            .interval(COUNT_INTERVAL)
            .build(this::countOmitted)
            .start();
  }

  private synchronized void countOmitted() {
    if (!sink.parts().isEmpty()) {
      warnings = plan.warnings(store);
    }
  }

  /** Counts the omitted documents once more, because the status stays as it is during a sleep. */
  NextWork prepareSleep() {
    boolean reports = !sink.parts().isEmpty();
    countOmitted();
    return NextWork.elsewhereIf(!reports);
  }

  /** Whether the documents of the first load are indexed. */
  boolean ready() {
    return sink.ready();
  }

  List<PartStatus> parts() {
    return sink.parts().stream()
        .map(
            part ->
                part.toBuilder()
                    .setPart("indexes")
                    .setRole(Role.AUXILIARY)
                    .addAllWarnings(plan.collationWarnings())
                    .addAllWarnings(warnings)
                    .build())
        .toList();
  }

  @Override
  public void close() {
    counter.close();
    sink.close();
    store.close();
    threads.shutdownNow();
  }
}
