package io.byssus.views.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.byssus.definitions.yaml.Definitions;
import io.byssus.engine.feed.RefusedRow;
import io.byssus.engine.feed.RowChange;
import io.byssus.engine.feed.RowChanges;
import io.byssus.engine.feed.Sweep;
import io.byssus.engine.feed.TablePartition;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.model.Formats;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.tables.SourceDatabases;
import io.byssus.tables.SourceWeights;
import io.byssus.tables.plan.GenerationPlan;
import io.byssus.tables.types.TableType;
import io.byssus.views.pipeline.Affected;
import io.byssus.views.pipeline.DocumentBuilder;
import io.byssus.views.pipeline.DocumentTemplate;
import io.byssus.views.pipeline.PageFollower;
import io.byssus.views.pipeline.RowIndexer;
import io.byssus.views.pipeline.RowWeigher;
import io.byssus.views.pipeline.ViewLayout;
import io.byssus.views.pipeline.ViewPlan;
import io.byssus.views.plan.ViewCatalog;
import io.byssus.views.rows.MemoryRows;
import io.byssus.views.rows.RowTarget;
import io.byssus.views.spec.ViewSpec;
import io.byssus.views.spec.ViewTable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * A view of a real database, in the calling thread. Only Kafka and the store are replaced. A
 * document changes only if the view has notified it.
 */
final class LocalView implements AutoCloseable {
  private static final int PAGE_SIZE = 3;

  final MemoryRows store = new MemoryRows();
  final ViewPlan plan;
  final DocumentTemplate template;
  private final Set<RowKey> notified = new LinkedHashSet<>();
  private final List<CompletableFuture<Void>> walks = new ArrayList<>();
  private final Map<RowKey, String> served = new HashMap<>();
  private final PageFollower pages;
  private final DocumentBuilder builder;
  private final Map<String, RowTarget> targets = new HashMap<>();
  private final SourceWeights weights;

  LocalView(SourceDatabases databases, String yaml) throws IOException {
    this(databases, yaml, Formats.HIGHEST);
  }

  /** A generation that was begun under a cluster format. */
  LocalView(SourceDatabases databases, String yaml, int format) throws IOException {
    this(databases, yaml, format, TableType.UNKNOWN);
  }

  /** A generation in which the results of all other definitions have one type. */
  LocalView(SourceDatabases databases, String yaml, int format, TableType results)
      throws IOException {
    ViewSpec spec = Definitions.readStored(yaml, ViewSpec.KIND);
    ViewCatalog catalog = ViewCatalog.read(spec, databases);
    ViewLayout layout =
        format >= Formats.OLDEST_RUNNING
            ? catalog.layout(yaml, catalog.types(input -> results))
            : ReleasedLayouts.of(catalog, yaml, format);
    plan =
        new ViewPlan(
            spec,
            ViewLayout.of(
                GenerationPlan.stored(
                        Generation.newBuilder()
                            .setPlan(layout.toPlan(Optional.empty()).toProposal().getPlan())
                            .build())
                    .orElseThrow(),
                spec));
    pages = new PageFollower(plan, store, this::take, PAGE_SIZE);
    template = new DocumentTemplate(spec, Optional.empty(), layout);
    builder = new DocumentBuilder(plan, store, template);
    weights = new SourceWeights(databases);
    var indexer = new RowIndexer(plan, store, this::take, PAGE_SIZE);
    for (ViewTable each : plan.tables()) {
      targets.put(
          each.table(),
          new RowTarget(
              Map.of(each.name(), plan.tables().indexOf(each)),
              each.isDerived(),
              changes ->
                  CompletableFuture.runAsync(() -> indexer.index(List.of(changes)), Runnable::run),
              new RowWeigher(plan, weights::of),
              RowTarget.OldRows.of(plan, store, (table, sweep, reader) -> fail("scanned all rows")),
              Runnable::run,
              false));
    }
  }

  private void take(Affected affected) {
    notified.addAll(affected.documents());
    affected.pages().forEach(page -> walks.add(pages.add(page)));
  }

  private static String qualified(String table) {
    return table.contains(".") || table.contains("/") ? table : "shop." + table;
  }

  private static TablePartition partition(String table) {
    TableName name = new ViewTable(table, qualified(table)).name();
    return new TablePartition(name, 0, 1, true, true);
  }

  boolean reads(String table) {
    return targets.containsKey(qualified(table));
  }

  /** Indexes consecutive changes of a table as one batch. */
  void write(String table, List<RowChange> changes) {
    assertEquals(List.of(), refused(table, changes));
  }

  /** As {@link #write}; returns the rows that become dead letters. */
  List<RefusedRow> refused(String table, List<RowChange> changes) {
    Map<RowKey, RowChange> latest = new LinkedHashMap<>();
    List<RowChange> earlier = new ArrayList<>();
    changes.forEach(
        each -> Optional.ofNullable(latest.put(each.key(), each)).ifPresent(earlier::add));
    var batch = new RowChanges(List.copyOf(latest.values()), earlier);
    return targets.get(qualified(table)).write(partition(table), batch).join();
  }

  /** Ends a snapshot of some partition keys. */
  void sweep(String table, Sweep sweep) {
    targets.get(qualified(table)).sweep(partition(table), sweep).join();
  }

  /** Computes the notified documents, and returns all. */
  Map<RowKey, String> documents() {
    while (!walks.stream().allMatch(CompletableFuture::isDone)) {
      pages.step();
    }
    walks.clear();
    builder
        .build(notified)
        .forEach(
            (id, json) ->
                served.compute(
                    id,
                    (key, old) ->
                        json.map(text -> new String(text, StandardCharsets.UTF_8)).orElse(null)));
    notified.clear();
    return Map.copyOf(served);
  }

  @Override
  public void close() {
    weights.close();
  }
}
