package io.byssus.views.run;

import com.google.protobuf.ByteString;
import io.byssus.engine.feed.RefusedRow;
import io.byssus.engine.feed.RowChange;
import io.byssus.engine.feed.RowChanges;
import io.byssus.engine.feed.SinkTarget;
import io.byssus.engine.feed.Sweep;
import io.byssus.engine.feed.TablePartition;
import io.byssus.tables.TableRecord;
import io.byssus.views.index.IndexPlan;
import io.byssus.views.pipeline.RowIndexer.Changes;
import io.byssus.views.pipeline.RowState;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Passes the changes of a view's documents to the indexer of its indexes. */
record IndexTarget(IndexPlan plan, IndexQueue indexer) implements SinkTarget {
  @Override
  public CompletableFuture<List<RefusedRow>> write(TablePartition from, RowChanges changes) {
    return indexer
        .add(new Changes(rows(changes.latest()), rows(changes.earlier()), false))
        .thenApply(indexed -> List.of());
  }

  private List<RowState> rows(List<RowChange> changes) {
    return changes.stream()
        .map(change -> plan.row(change.key(), change.version(), document(change)))
        .toList();
  }

  /** A document that is too large is served as an error object, and so has no entries. */
  private static Optional<ByteString> document(RowChange change) {
    return change.state() instanceof TableRecord.Written written
        ? Optional.of(written.row())
        : Optional.empty();
  }

  /** A view deletes each document by its key. */
  @Override
  public CompletableFuture<Void> sweep(TablePartition from, Sweep sweep) {
    return CompletableFuture.failedFuture(
        new IllegalStateException(
            "the topic of the documents has a record that no view writes; rebuild the view"));
  }

  @Override
  public void close() {}
}
