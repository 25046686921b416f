package io.byssus.changes.namespace;

import com.google.common.collect.Iterables;
import io.byssus.client.ByssusClientException;
import io.byssus.client.ChangePage;
import io.byssus.client.NamespaceChanges;
import io.byssus.clustermap.Backoff;
import io.byssus.model.Position;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Reads the changes of all shards, with one long poll for each. A shard that is unavailable is
 * retried and does not delay the others. Not thread-safe.
 */
final class ShardFollower implements AutoCloseable {
  /** The next changes of a shard. */
  record Page(int shard, ChangePage changes) {}

  private record Read(Shard shard, CompletableFuture<ChangePage> page, long startMillis) {}

  /** An idle shard's time advances when a read ends, so this bounds the source's freshness. */
  private static final Duration LONG_POLL = Duration.ofSeconds(2);

  /** Bounds the pages of all shards together. */
  private static final int MAX_BUFFERED_BYTES = 16 << 20;

  private static final int MAX_PAGE_BYTES = 256 << 10;

  private static final class Shard {
    final int number;
    final Backoff backoff = ClusterErrors.backoff();
    Position position;
    Position wanted;
    Read read;
    boolean failing;
    long retryAt;
    long capturedMillis;

    Shard(int number, Position position) {
      this.number = number;
      this.position = position;
      this.wanted = position;
    }
  }

  private final NamespaceChanges namespace;
  private final List<Shard> shards = new ArrayList<>();
  private final BlockingQueue<Read> completed = new LinkedBlockingQueue<>();
  private final int pageBytes;
  private final Clock clock;

  ShardFollower(NamespaceChanges namespace, List<Position> positions, Clock clock) {
    this.clock = clock;
    this.namespace = namespace;
    positions.forEach(position -> shards.add(new Shard(shards.size(), position)));
    pageBytes = Math.min(MAX_PAGE_BYTES, MAX_BUFFERED_BYTES / shards.size());
  }

  /** The position up to which the changes of a shard have been returned. */
  Position position(int shard) {
    return shards.get(shard).position;
  }

  List<Position> positions() {
    return shards.stream().map(shard -> shard.position).toList();
  }

  /** The changes of all shards before this time have been returned; 0 until each has responded. */
  long capturedMillis() {
    return shards.stream().mapToLong(shard -> shard.capturedMillis).min().orElseThrow();
  }

  /** Whether the last read of any shard has failed. */
  boolean isFailing() {
    return shards.stream().anyMatch(shard -> shard.failing);
  }

  /** Reads a shard without waiting for changes until it has reached a position. */
  void advanceTo(int number, Position wanted) {
    Shard shard = shards.get(number);
    shard.wanted = wanted;
    if (shard.position.compareTo(wanted) < 0
        && shard.read != null
        && shard.read.page.cancel(false)) {
      shard.read = null;
    }
  }

  /** Starts a read of each shard that has none and is not backing off. */
  void read() {
    long now = System.nanoTime();
    for (Shard shard : shards) {
      if (shard.read == null && (!shard.failing || now - shard.retryAt >= 0)) {
        Duration wait =
            shard.failing || shard.position.compareTo(shard.wanted) < 0 ? Duration.ZERO : LONG_POLL;
        var read =
            new Read(
                shard,
                namespace.readAsync(shard.number, shard.position, wait, pageBytes),
                clock.millis());
        shard.read = read;
        var _ = read.page.whenComplete((page, failure) -> completed.add(read));
      }
    }
  }

  /**
   * Returns the page of a completed read and advances its shard; empty after the timeout.
   *
   * @throws ByssusClientException if a retry cannot succeed
   */
  Optional<Page> take(long timeoutNanos) throws InterruptedException {
    for (Read read = completed.poll(timeoutNanos, TimeUnit.NANOSECONDS);
        read != null;
        read = completed.poll()) {
      Shard shard = read.shard;
      if (!read.equals(shard.read)) {
        continue;
      }
      shard.read = null;
      try {
        ChangePage page = read.page.join();
        shard.failing = false;
        shard.backoff.reset();
        if (!page.changes().isEmpty()) {
          shard.capturedMillis = Iterables.getLast(page.changes()).time().toEpochMilli();
        } else if (page.caughtUp()) {
          shard.capturedMillis = read.startMillis;
        }
        if (page.position().compareTo(shard.position) > 0) {
          shard.position = page.position();
          return Optional.of(new Page(shard.number, page));
        }
      } catch (CompletionException e) {
        ClusterErrors.requireTransient(e.getCause() instanceof RuntimeException cause ? cause : e);
        shard.failing = true;
        shard.retryAt = System.nanoTime() + shard.backoff.nextNanos();
      }
    }
    return Optional.empty();
  }

  @Override
  public void close() {
    shards.stream().filter(shard -> shard.read != null).forEach(s -> s.read.page.cancel(false));
  }
}
