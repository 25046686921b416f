package io.byssus.server;

import io.byssus.clustermap.Backoff;
import io.byssus.clustermap.ClusterImage;
import io.byssus.runtime.WriteProbe;
import io.byssus.wal.HaltReason;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Decides when a replica that halted because its storage failed is opened again: after a back-off,
 * and only if its directory accepts a write. A replica therefore resumes by itself when a full disk
 * has space again. It is opened at once for one of the {@link Rescues}, and after it. Not
 * thread-safe.
 */
final class StorageRetries {
  private static final Duration FIRST_DELAY = Duration.ofSeconds(5);
  private static final Duration MAX_DELAY = Duration.ofMinutes(1);
  private static final int NEEDED_BYTES = 4 << 20;

  private static final class Retry {
    final Backoff backoff = Backoff.withoutJitter(FIRST_DELAY, MAX_DELAY);
    long dueNanos;
    boolean scheduled;
  }

  private final Path shards;
  private final Rescues rescues;
  private final LongSupplier nanoTime;
  private final Map<Integer, Retry> retries = new HashMap<>();

  StorageRetries(Path shards, Rescues rescues, LongSupplier nanoTime) {
    this.rescues = rescues;
    this.shards = shards;
    this.nanoTime = nanoTime;
  }

  /** Whether to open the replica again now. Call it periodically until it has caught up. */
  boolean isDue(Replica replica, ClusterImage map) {
    long now = nanoTime.getAsLong();
    if (!hasFailed(replica)) {
      retries.computeIfPresent(
          replica.shard(),
          (shard, last) -> now - last.dueNanos > MAX_DELAY.toNanos() ? null : last);
      return false;
    }
    if (rescues.isRunning(replica.shard())) {
      return rescues.haveEnded();
    }
    if (rescues.isWanted(replica.shard(), map)) {
      retries.remove(replica.shard());
      return true;
    }
    Retry retry = retries.computeIfAbsent(replica.shard(), shard -> new Retry());
    if (!retry.scheduled) {
      retry.scheduled = true;
      retry.dueNanos = now + retry.backoff.nextNanos();
    }
    if (now - retry.dueNanos < 0) {
      return false;
    }
    rescues.retryIfFailed(replica.shard());
    // A directory that vanished under an open replica is left to the operator, not built again.
    boolean wasOpen = replica.shardIfOpen().isPresent();
    if (!acceptsWrites(wasOpen ? shards.resolve(Integer.toString(replica.shard())) : shards)) {
      retry.dueNanos = now + FIRST_DELAY.toNanos();
      return false;
    }
    retry.scheduled = false;
    return true;
  }

  /** Whether a replica has halted because its storage failed. */
  static boolean hasFailed(Replica replica) {
    return replica.haltReason().orElse("").startsWith(HaltReason.STORAGE_FAILED.name());
  }

  private static boolean acceptsWrites(Path directory) {
    // The probe would create a missing directory.
    return Files.isDirectory(directory) && WriteProbe.problem(directory, NEEDED_BYTES).isEmpty();
  }
}
