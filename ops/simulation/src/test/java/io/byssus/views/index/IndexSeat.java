package io.byssus.views.index;

import com.google.protobuf.ByteString;
import io.byssus.keys.RowKey;
import io.byssus.tables.types.TableType;
import io.byssus.views.pipeline.RowIndexer;
import io.byssus.views.pipeline.RowIndexer.Changes;
import io.byssus.views.pipeline.RowStore.Referring;
import io.byssus.views.run.MemoryRowStore;
import io.byssus.views.spec.ViewIndex;
import java.util.List;
import java.util.Optional;

/** Maintains and scans the first index of a view, in memory. */
public final class IndexSeat {
  private static final int MAX_ENTRIES = 1_000;

  private final MemoryRowStore store = new MemoryRowStore();
  private final IndexPlan plan;
  private long version;

  /** Plans the indexes; {@code documents} is empty in a generation without types. */
  public IndexSeat(List<ViewIndex> indexes, Optional<TableType> documents) {
    plan = new IndexPlan(indexes, documents);
  }

  /** Indexes a document, or its deletion. */
  public void put(RowKey key, Optional<ByteString> document) {
    var row = plan.row(key, ++version, document);
    new RowIndexer(plan, store).index(List.of(new Changes(List.of(row), List.of(), false)));
  }

  /** The keys that a query for a document's value of {@code by} returns, in their order. */
  public List<RowKey> findLike(ByteString document) {
    DocumentIndex index = plan.indexes().get(0);
    return FieldValue.read(document.toByteArray(), ViewIndex.path(index.spec().by().get(0)))
        .map(
            by ->
                new Referring(
                    index.row(index.target(List.of(by.text()))),
                    index.link(),
                    "",
                    false,
                    MAX_ENTRIES))
        .map(scan -> store.referring(List.of(scan)).get(0).stream().map(index.link()::key).toList())
        .orElse(List.of());
  }
}
