package io.byssus.engine.feed;

import io.byssus.client.ByssusClient;
import io.byssus.client.NamespaceNotFoundException;
import io.byssus.client.admin.ConflictRule;
import io.byssus.client.admin.NamespaceSettings;
import io.byssus.clustermap.Threads;
import io.byssus.engine.GenerationResources;
import io.byssus.keys.TableName;
import io.byssus.runtime.FaultPoint;
import io.byssus.tables.TableRecord;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Mirrors each table in a namespace of its own, which it creates. */
public final class NamespaceTarget implements SinkTarget {
  /** Longer than a sink can pause: a repeated write must not bring a deleted row back. */
  private static final Duration REMEMBER_DELETES = Duration.ofDays(7);

  private static final int REST_SECONDS = 30;

  private final ByssusClient client;
  private final Function<TableName, String> names;
  private final ConcurrentHashMap<TableName, CompletableFuture<TableMirror>> mirrors =
      new ConcurrentHashMap<>();

  /** For what waits: creating namespaces, and sweeps. */
  private final ScheduledExecutorService waiting;

  private final ScheduledFuture<?> resting;

  /**
   * @param names the namespace of each table
   */
  public NamespaceTarget(ByssusClient client, Function<TableName, String> names) {
    this.client = client;
    this.names = names;
    this.waiting = Threads.scheduler("sink-namespaces", THREADS);
    this.resting =
        waiting.scheduleWithFixedDelay(this::rest, REST_SECONDS, REST_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public CompletableFuture<List<RefusedRow>> write(TablePartition from, RowChanges changes) {
    List<RowChange> rows =
        FaultPoint.SKIP_DELETES.isPlanted()
            ? changes.latest().stream()
                .filter(row -> !(row.state() instanceof TableRecord.Deleted))
                .toList()
            : changes.latest();
    return mirror(from).thenCompose(mirror -> mirror.write(from, rows));
  }

  @Override
  public CompletableFuture<Void> sweep(TablePartition from, Sweep sweep) {
    return FaultPoint.SKIP_DELETES.isPlanted()
        ? mirror(from).thenAccept(mirror -> {})
        : mirror(from).thenAcceptAsync(mirror -> mirror.sweep(from, sweep), waiting);
  }

  private CompletableFuture<TableMirror> mirror(TablePartition from) {
    CompletableFuture<TableMirror> mirror =
        mirrors.computeIfAbsent(
            from.table(), table -> CompletableFuture.supplyAsync(() -> open(from), waiting));
    if (mirror.isCompletedExceptionally()) {
      // Tried again with the next attempt.
      mirrors.remove(from.table(), mirror);
    }
    return mirror;
  }

  private TableMirror open(TablePartition from) {
    String name = names.apply(from.table());
    if (from.begun()) {
      check(name);
    } else {
      GenerationResources.createNamespace(client, settings(name));
    }
    return new TableMirror(client.namespace(name));
  }

  /** One that was deleted is not made anew: it would lack the rows that were carried before. */
  private void check(String name) {
    try {
      client.admin().describeNamespace(name);
    } catch (NamespaceNotFoundException e) {
      throw new IllegalStateException(
          "namespace "
              + name
              + " was deleted with its rows; undelete it, or delete the sink and apply it"
              + " again",
          e);
    }
  }

  /** The settings of a namespace for rows whose versions are offsets. */
  public static NamespaceSettings settings(String name) {
    return NamespaceSettings.of(name)
        .withConflictRule(ConflictRule.VERSION)
        .withTombstoneRetention(REMEMBER_DELETES);
  }

  private void rest() {
    opened().forEach(TableMirror::rest);
  }

  private List<TableMirror> opened() {
    return mirrors.values().stream()
        .filter(mirror -> mirror.isDone() && !mirror.isCompletedExceptionally())
        .map(CompletableFuture::join)
        .toList();
  }

  @Override
  public void close() {
    resting.cancel(false);
    waiting.shutdownNow();
    opened().forEach(TableMirror::close);
  }
}
