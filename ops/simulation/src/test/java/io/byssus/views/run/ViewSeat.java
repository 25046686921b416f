package io.byssus.views.run;

import static org.junit.jupiter.api.Assertions.fail;

import io.byssus.definitions.DefinitionName;
import io.byssus.engine.feed.SinkTarget;
import io.byssus.keys.RowKey;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.tables.origin.Table;
import io.byssus.tables.plan.GenerationPlan;
import io.byssus.tables.types.TableType;
import io.byssus.views.pipeline.Affected;
import io.byssus.views.pipeline.DocumentBuilder;
import io.byssus.views.pipeline.DocumentTemplate;
import io.byssus.views.pipeline.DocumentType;
import io.byssus.views.pipeline.EmittedDocuments;
import io.byssus.views.pipeline.PageFollower;
import io.byssus.views.pipeline.RowIndexer;
import io.byssus.views.pipeline.RowWeigher;
import io.byssus.views.pipeline.ViewLayout;
import io.byssus.views.pipeline.ViewPlan;
import io.byssus.views.plan.ViewCatalog;
import io.byssus.views.rows.ResultRows;
import io.byssus.views.rows.RowTarget;
import io.byssus.views.spec.ViewNames;
import io.byssus.views.spec.ViewSource;
import io.byssus.views.spec.ViewSpec;
import io.byssus.views.spec.ViewTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Connects the parts of a view as {@link ViewTasks} does, but in the calling thread. */
public final class ViewSeat {
  private static final int PAGE_SIZE = 2;

  private final MemoryRowStore store = new MemoryRowStore();
  private final Set<RowKey> notified = new LinkedHashSet<>();
  private final List<CompletableFuture<Void>> walks = new ArrayList<>();
  private final ViewInputs inputs;
  private final DocumentTemplate template;
  private final DocumentBuilder builder;
  private final PageFollower pages;
  private final RowIndexer indexer;
  private EmittedDocuments emitted = new EmittedDocuments();

  /**
   * Checks a view, whose captured tables all have the definition {@code captured}.
   *
   * @param results returns the types of other definitions' results; empty for a generation without
   *     types
   */
  public ViewSeat(
      ViewNames names,
      String yaml,
      ViewSpec spec,
      List<ViewSource> sources,
      Table captured,
      Optional<Function<DefinitionName, TableType>> results) {
    Map<ViewTable, Table> tables = new HashMap<>();
    spec.tables().forEach(one -> tables.put(one, one.isDerived() ? ResultRows.TABLE : captured));
    var catalog = new ViewCatalog(spec, tables);
    ViewLayout layout = catalog.layout(yaml, results.map(catalog::types).orElse(Map.of()));
    var plan =
        new ViewPlan(
            spec,
            ViewLayout.of(
                GenerationPlan.stored(
                        Generation.newBuilder()
                            .setPlan(layout.toPlan(Optional.empty()).toProposal().getPlan())
                            .build())
                    .orElseThrow(),
                spec));
    inputs = new ViewInputs(names, spec, plan, sources);
    template = new DocumentTemplate(spec, Optional.empty(), layout);
    builder = new DocumentBuilder(plan, store, template);
    pages = new PageFollower(plan, store, this::take, PAGE_SIZE);
    indexer = new RowIndexer(plan, store, this::take, PAGE_SIZE);
  }

  /** The type of the documents; empty in a generation without types. */
  public Optional<TableType> type() {
    return Optional.of(inputs.plan().layout().types())
        .filter(types -> !types.isEmpty())
        .map(types -> DocumentType.of(inputs.spec(), types));
  }

  private void take(Affected affected) {
    notified.addAll(affected.documents());
    affected.pages().forEach(page -> walks.add(pages.add(page)));
  }

  /** The target for the rows of a source, in a generation that is still being built. */
  public SinkTarget target(ViewSource source) {
    return new RowTarget(
        inputs.numbers(source),
        source.isDerived(),
        changes -> CompletableFuture.runAsync(() -> indexer.index(List.of(changes)), Runnable::run),
        new RowWeigher(
            inputs.plan(), (from, collation, texts) -> fail("no join key has a collation")),
        RowTarget.OldRows.of(
            inputs.plan(),
            store,
            (table, sweep, reader) -> reader.accept(store.keys(table, sweep.until()))),
        Runnable::run,
        true);
  }

  /** Notifies every root row. */
  public void backfill() {
    notified.addAll(store.keys(ViewPlan.ROOT_TABLE, Long.MAX_VALUE));
  }

  /** Whether no document is notified or still to be found. */
  public boolean isIdle() {
    walks.removeIf(CompletableFuture::isDone);
    return notified.isEmpty() && walks.isEmpty();
  }

  /** Follows a page, and passes the key and value of some notified documents to {@code output}. */
  public void work(Random random, BiConsumer<byte[], byte[]> output) {
    if (!walks.stream().allMatch(CompletableFuture::isDone)) {
      pages.step();
    }
    if (random.nextInt(10) == 0) {
      // As after a takeover.
      emitted = new EmittedDocuments();
    }
    List<RowKey> some = notified.stream().filter(id -> random.nextInt(3) > 0).toList();
    some.forEach(notified::remove);
    Map<RowKey, Optional<byte[]>> changed = emitted.changed(builder.build(some));
    changed.forEach(
        (id, document) -> output.accept(DocumentRecords.key(id), DocumentRecords.value(document)));
    emitted.remember(changed);
  }

  /** The latest failures of fields, joins and filters; empty if there were none. */
  public String problem() {
    return template.problem() + inputs.plan().problem() + inputs.plan().filterProblem();
  }
}
