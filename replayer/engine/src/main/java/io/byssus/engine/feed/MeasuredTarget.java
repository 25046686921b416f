package io.byssus.engine.feed;

import io.byssus.client.ByssusClient;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.ReadOptions;
import io.byssus.keys.TableName;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Measures how long after an event its row can be read: once a second, one of the rows that were
 * just written is read, which waits until some replica has it.
 */
final class MeasuredTarget implements SinkTarget {
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final Clock CLOCK = Clock.systemUTC();
  private static final ReadOptions WRITTEN =
      ReadOptions.defaults().withConsistency(Consistency.SESSION);

  private final SinkTarget target;
  private final ByssusClient client;
  private final Function<TableName, String> names;
  private final Consumer<Duration> latencies;
  private final AtomicLong next = new AtomicLong(System.nanoTime());

  /**
   * @param names the namespace of each table
   * @param latencies takes what is measured, from any thread
   */
  MeasuredTarget(
      SinkTarget target,
      ByssusClient client,
      Function<TableName, String> names,
      Consumer<Duration> latencies) {
    this.target = target;
    this.client = client;
    this.names = names;
    this.latencies = latencies;
  }

  @Override
  public CompletableFuture<List<RefusedRow>> write(TablePartition from, RowChanges changes) {
    List<RowChange> rows = changes.latest();
    return target
        .write(from, changes)
        .whenComplete(
            (refused, failure) -> {
              long due = next.get();
              long now = System.nanoTime();
              if (failure == null
                  && !rows.isEmpty()
                  && now - due >= 0
                  && next.compareAndSet(due, now + PAUSE_NANOS)) {
                measure(from, rows.get(ThreadLocalRandom.current().nextInt(rows.size())));
              }
            });
  }

  private void measure(TablePartition from, RowChange row) {
    var _ =
        client
            .namespace(names.apply(from.table()))
            .getAsync(Key.of(row.key().partitionKey(), row.key().sortKey()), WRITTEN)
            .thenRun(
                () ->
                    latencies.accept(
                        Duration.ofMillis(Math.max(0, CLOCK.millis() - row.timestampMs()))));
  }

  @Override
  public CompletableFuture<Void> sweep(TablePartition from, Sweep sweep) {
    return target.sweep(from, sweep);
  }

  @Override
  public int batchesAtATime() {
    return target.batchesAtATime();
  }

  @Override
  public void close() {
    target.close();
  }
}
