package io.byssus.views.pipeline;

import com.google.protobuf.ByteString;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.expressions.JsonValues;
import io.byssus.keys.RowKey;
import io.byssus.testkit.Seed;
import io.byssus.views.pipeline.RowIndexer.Changes;
import io.byssus.views.pipeline.RowStore.Referring;
import io.byssus.views.pipeline.RowStore.RowWrite;
import io.byssus.views.pipeline.RowStore.StoredRow;
import io.byssus.views.spec.ViewSpec;
import io.byssus.views.spec.ViewTable;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/** A view whose rows are indexed into a store in memory, one call after the other. */
final class MemoryView implements RowStore {
  final ViewPlan plan;
  private final ViewSpec spec;
  private final ModelStore store = new ModelStore(new Seed(0).random());
  private long version;
  int scans;
  int mostRowsRead;

  /**
   * @param settings of a view of the table {@code shop.orders}
   */
  MemoryView(String settings) {
    spec =
        Definitions.readStored(
            "{apiVersion: byssus/v1, kind: View, metadata: {name: orders}, spec: {from: shop,"
                + " table: shop.orders, "
                + settings
                + "}}",
            ViewSpec.KIND);
    plan = new ViewPlan(spec, ViewLayout.plain(spec));
  }

  static RowKey key(long id) {
    return new RowKey(Long.toString(id), "");
  }

  /** Indexes a row; returns what it affects. */
  Affected put(String table, long id, Map<String, Object> row, int pageSize) {
    var affected = new AtomicReference<Affected>();
    var state =
        new RowState(
            row(table, id), ++version, Optional.of(ByteString.copyFrom(JsonValues.write(row))));
    new RowIndexer(plan, this, affected::set, pageSize)
        .index(List.of(new Changes(List.of(state), List.of(), false)));
    return affected.get();
  }

  /** Deletes the row that was put last, at its own version, as a sweep right behind it does. */
  void sweep(String table, long id, Notifications notifications) {
    new RowIndexer(plan, this, notifications, 10)
        .index(
            List.of(
                new Changes(
                    List.of(new RowState(row(table, id), version, Optional.empty())),
                    List.of(),
                    false)));
  }

  RowId row(String table, long id) {
    return new RowId(plan.tables().indexOf(new ViewTable("shop", "shop." + table)), key(id));
  }

  DocumentBuilder builder() {
    return new DocumentBuilder(
        plan, this, new DocumentTemplate(spec, Optional.empty(), ViewLayout.plain(spec)));
  }

  String document(long id) {
    return builder()
        .build(List.of(key(id)))
        .get(key(id))
        .map(json -> new String(json, StandardCharsets.UTF_8))
        .orElse("none");
  }

  @Override
  public Map<RowId, StoredRow> rows(Collection<RowId> ids) {
    Map<RowId, StoredRow> rows = new LinkedHashMap<>();
    for (RowId id : ids) {
      ModelStore.Cell cell = store.get(id.text(), "", true);
      cell.value()
          .ifPresent(value -> rows.put(id, StoredRow.of(cell.version(), value.toByteArray())));
    }
    mostRowsRead = Math.max(mostRowsRead, rows.size());
    return rows;
  }

  @Override
  public List<List<String>> referring(List<Referring> questions) {
    scans++;
    return questions.stream().map(this::answer).toList();
  }

  private List<String> answer(Referring asked) {
    return store
        .scan(asked.target().text(), asked.link().prefix(), asked.after(), asked.descending(), true)
        .entrySet()
        .stream()
        .filter(record -> record.getValue().value().isPresent())
        .map(Map.Entry::getKey)
        .limit(asked.limit())
        .toList();
  }

  @Override
  public void write(List<RowWrite> writes) {
    writes.forEach(
        write ->
            store.write(
                write.target().text(), write.sortKey(), write.version(), write.value(), true));
  }
}
