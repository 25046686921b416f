package io.byssus.views.rows;

import com.google.common.collect.Lists;
import io.byssus.engine.feed.RefusedRow;
import io.byssus.engine.feed.RowChanges;
import io.byssus.engine.feed.SinkTarget;
import io.byssus.engine.feed.Sweep;
import io.byssus.engine.feed.TablePartition;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.SnapshotRequest;
import io.byssus.tables.SnapshotRequests;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.clients.producer.Producer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the end of a migration's snapshot from stopping an epoch for a scan of all rows. Such a
 * sweep can only find rows whose deletion was not logged. The scan therefore runs in the
 * background, and requests a snapshot of the rows that it finds.
 */
public record MigrationSweeps(
    RowTarget target, ChangeTopics source, Producer<byte[], byte[]> producer, Executor threads)
    implements SinkTarget {
  private static final Logger log = LoggerFactory.getLogger(MigrationSweeps.class);

  @Override
  public CompletableFuture<List<RefusedRow>> write(TablePartition from, RowChanges changes) {
    return target.write(from, changes);
  }

  @Override
  public CompletableFuture<Void> sweep(TablePartition from, Sweep sweep) {
    // In a first load, the sweep also replaces earlier ones that compaction has removed.
    if (!sweep.afterMigration() || !from.complete()) {
      return target.sweep(from, sweep);
    }
    threads.execute(
        () -> {
          try {
            target.list(from, sweep, found -> request(from.table(), found));
          } catch (RuntimeException e) {
            log.warn(
                "Failed to scan a view after a migration of {}; if rows were deleted without"
                    + " logging, request a snapshot from ChangeSource {}: {}",
                from.table(),
                source.source(),
                e.toString());
          }
        });
    return CompletableFuture.completedFuture(null);
  }

  private void request(TableName table, List<RowKey> rows) {
    for (List<String> keys :
        Lists.partition(
            rows.stream().map(RowKey::partitionKey).distinct().toList(),
            SnapshotRequest.MAX_KEYS)) {
      var request = new SnapshotRequest(Optional.of(table), keys);
      Topics.get(
          producer.send(SnapshotRequests.record(source.requests(), request)), "request a snapshot");
    }
  }

  @Override
  public void close() {
    target.close();
  }
}
