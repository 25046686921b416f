package io.byssus.controlplane.backups;

import io.byssus.clustermap.Backoff;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.state.Catalog;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.internal.v1.SnapshotResult;
import io.byssus.proto.internal.v1.SnapshotTask;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshots that the leader has requested from servers: at most one task per shard. Tasks and
 * their results travel in heartbeats. A new leader starts without tasks. Thread-safe.
 */
final class SnapshotTasks {
  private static final Logger log = LoggerFactory.getLogger(SnapshotTasks.class);
  private static final int MAX_PER_HEARTBEAT = 1_024;
  private static final Duration FIRST_RETRY = Duration.ofSeconds(1);
  private static final Duration MAX_RETRY = Duration.ofMinutes(10);
  private static final Duration SCRUB_PERIOD = Duration.ofDays(7);

  private final LeaderTerm term;
  private final Duration maxRetry;
  private final Duration period;
  private final Runnable onFailure;
  private final Map<Integer, Entry> entries = new TreeMap<>();

  /** The attempts to get one snapshot of a shard. */
  private final class Entry {
    final Backoff backoff = Backoff.withoutJitter(FIRST_RETRY, maxRetry);
    final Backoff afterRejection = Backoff.withoutJitter(FIRST_RETRY, period);
    Optional<SnapshotTask> task = Optional.empty();
    Optional<ShardSnapshot> uploaded = Optional.empty();
    Predicate<ShardSnapshot> wanted = snapshot -> true;
    String server = "";
    int failures;
    long retryNanos;

    String error = "";
  }

  SnapshotTasks(LeaderTerm term, BackupConfig config, Runnable onFailure) {
    this.term = term;
    this.maxRetry = config.everyOrAtMost(MAX_RETRY);
    this.period = config.every();
    this.onFailure = onFailure;
  }

  /**
   * Ensures that a shard's next snapshot is requested. Call it repeatedly while one is needed.
   *
   * @param servers the possible sources, best first; each failure moves on to the next
   * @param asIs as in {@link SnapshotTask}
   * @param full whether no object of the newest snapshot may be reused
   */
  synchronized void request(
      Catalog catalog, int shard, List<String> servers, boolean asIs, boolean full) {
    Entry entry = entries.computeIfAbsent(shard, key -> new Entry());
    long sequence = catalog.nextSequence(shard);
    entry.task =
        entry
            .task
            .filter(task -> task.getSequence() == sequence && task.getAsIs() == asIs)
            .filter(task -> servers.contains(entry.server) && !(full && task.hasBase()));
    boolean waits = entry.failures > 0 && term.nanos() - entry.retryNanos < 0;
    if (entry.task.isPresent() || entry.uploaded.isPresent() || servers.isEmpty() || waits) {
      return;
    }
    Optional<ShardSnapshot> newest = catalog.newest(shard);
    SnapshotTask.Builder task =
        SnapshotTask.newBuilder()
            .setId(ThreadLocalRandom.current().nextLong())
            .setShard(shard)
            .setSequence(sequence)
            .setAsIs(asIs)
            // A copy that did not wait for the log's end may lack writes of a newer backup.
            .setBackup(
                asIs ? newest.map(ShardSnapshot::getBackup).orElse(0L) : catalog.lastBackup());
    newest
        // After skipped sequences, lost members may have deleted the objects of the newest one.
        .filter(base -> !full && base.getSequence() + 1 == sequence)
        .ifPresent(
            base ->
                task.setBase(base)
                    .setScrub(term.millis() - base.getScrubbedMs() > SCRUB_PERIOD.toMillis()));
    entry.task = Optional.of(task.build());
    entry.server = servers.get(entry.failures % servers.size());
  }

  /**
   * Discards a shard's uploads that fail a test. A replica that restarts before it uploads may be
   * behind the position for which it was chosen, and must not replace a further snapshot.
   */
  synchronized void acceptOnly(int shard, Predicate<ShardSnapshot> wanted) {
    entries.computeIfAbsent(shard, key -> new Entry()).wanted = wanted;
  }

  /** Forgets a shard's task, because its snapshot was recorded or is no longer needed. */
  synchronized void forget(int shard) {
    entries.remove(shard);
  }

  /** Takes a server's results, and returns its open tasks. */
  synchronized List<SnapshotTask> exchange(String server, List<SnapshotResult> results) {
    for (SnapshotResult result : results) {
      Entry entry = entries.get(result.getShard());
      if (entry == null || entry.task.filter(task -> task.getId() == result.getTask()).isEmpty()) {
        continue;
      }
      if (result.hasSnapshot()) {
        boolean asIs = entry.task.get().getAsIs();
        entry.task = Optional.empty();
        entry.uploaded =
            Optional.of(result.getSnapshot().toBuilder().setServer(server).build())
                .filter(snapshot -> !asIs || entry.wanted.test(snapshot));
      } else {
        failed(result.getShard(), "server " + server + ": " + result.getError(), false);
      }
    }
    return entries.values().stream()
        .filter(entry -> entry.server.equals(server))
        .flatMap(entry -> entry.task.stream())
        .limit(MAX_PER_HEARTBEAT)
        .toList();
  }

  /** The snapshots that servers have uploaded, and that are not recorded yet. */
  synchronized List<ShardSnapshot> uploaded() {
    return entries.values().stream().flatMap(entry -> entry.uploaded.stream()).toList();
  }

  /**
   * Ends an attempt; the next one follows after a back-off.
   *
   * @param rejected whether the upload was complete, so that each attempt leaves a copy of the
   *     shard in some store
   */
  synchronized void failed(int shard, String error, boolean rejected) {
    Entry entry = entries.computeIfAbsent(shard, key -> new Entry());
    if (!error.equals(entry.error)) {
      log.warn("Failed to take a snapshot; will retry: shard={} reason={}", shard, error);
    }
    entry.task = Optional.empty();
    entry.uploaded = Optional.empty();
    entry.failures++;
    entry.retryNanos = term.nanos() + (rejected ? entry.afterRejection : entry.backoff).nextNanos();

    entry.error = error;
    onFailure.run();
  }

  /** The last error of each shard whose snapshot has failed and is still needed. */
  synchronized Map<Integer, String> errors() {
    Map<Integer, String> errors = new TreeMap<>();
    entries.forEach(
        (shard, entry) -> {
          if (entry.failures > 0) {
            errors.put(shard, entry.error);
          }
        });
    return errors;
  }
}
