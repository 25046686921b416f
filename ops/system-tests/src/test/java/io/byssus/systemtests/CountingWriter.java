package io.byssus.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.ReadOptions;
import io.byssus.client.StoredRecord;
import io.byssus.client.StreamedWriter;
import io.byssus.client.WriteResult;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Increments records in rounds; each increment that was answered took effect exactly once. */
final class CountingWriter extends Thread {
  /** Several for each shard, so that the writes of a round share log records. */
  private static final int STREAMED_KEYS = 64;

  private final Namespace namespace;
  private final List<Key> keys;
  private final Supplier<List<Long>> round;
  private final Duration pause;
  private final AtomicBoolean stop;
  private long added;
  private Throwable failure;

  private CountingWriter(
      Namespace namespace,
      List<Key> keys,
      Supplier<List<Long>> round,
      Duration pause,
      AtomicBoolean stop) {
    super(keys.get(0).partitionKeyUtf8());
    setDaemon(true);
    this.namespace = namespace;
    this.keys = keys;
    this.round = round;
    this.pause = pause;
    this.stop = stop;
  }

  /** Counts in one record, with a call for each increment. */
  static CountingWriter single(
      Namespace namespace, String name, Duration pause, AtomicBoolean stop) {
    Key key = Key.of(name);
    return new CountingWriter(
        namespace,
        List.of(key),
        () -> List.of(namespace.increment(key, 1).sum().orElseThrow()),
        pause,
        stop);
  }

  /** Counts in many records, with a streamed writer. */
  static CountingWriter streamed(Namespace namespace, Duration pause, AtomicBoolean stop) {
    List<Key> keys =
        IntStream.range(0, STREAMED_KEYS).mapToObj(i -> Key.of("streamed-" + i)).toList();
    Supplier<List<Long>> round =
        () -> {
          List<CompletableFuture<WriteResult>> results;
          try (StreamedWriter writer = namespace.writer()) {
            results = keys.stream().map(key -> writer.increment(key, 1)).toList();
          }
          return results.stream().map(result -> result.join().sums().get(0)).toList();
        };
    return new CountingWriter(namespace, keys, round, pause, stop);
  }

  @Override
  public void run() {
    try {
      while (!stop.get()) {
        List<Long> sums = round.get();
        added++;
        sums.forEach(sum -> assertEquals(added, sum));
        Thread.sleep(pause.toMillis());
      }
    } catch (InterruptedException | RuntimeException | AssertionError e) {
      failure = e;
    }
  }

  /** Waits for the writer to stop, and compares the records with its count. */
  void check(Duration limit) throws InterruptedException {
    join(limit.toMillis());
    if (failure != null) {
      throw new AssertionError(getName() + " failed", failure);
    }
    assertTrue(added > 0, getName() + " added something");
    ReadOptions strong = ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);
    for (Key key : keys) {
      assertEquals(
          Long.toString(added),
          namespace.get(key, strong).map(StoredRecord::valueUtf8).orElse("absent"));
    }
  }
}
