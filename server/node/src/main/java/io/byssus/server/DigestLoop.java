package io.byssus.server;

import com.google.common.util.concurrent.RateLimiter;
import io.byssus.model.ByssusException;
import io.byssus.proto.internal.v1.DigestReport;
import io.byssus.proto.internal.v1.DigestTask;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.runtime.AssignedTasks;
import io.byssus.runtime.Await;
import io.byssus.runtime.ServiceLoop;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the digest tasks that heartbeat responses bring, and hashes one replica at a time. */
final class DigestLoop implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(DigestLoop.class);

  /** How long a replica may take to reach the Digest record. */
  static final Duration RECORD_TIMEOUT = Duration.ofMinutes(1);

  private static final double MAX_BYTES_PER_SECOND = 64 << 20;

  private final IntFunction<Replica> replicas;
  private final MarkAppender marks;
  private final LongSupplier nanoTime;
  private final RateLimiter limiter = RateLimiter.create(MAX_BYTES_PER_SECOND);
  private final AssignedTasks<DigestTask, Entry> entries =
      new AssignedTasks<>(
          DigestTask::getId, this::prepare, entry -> entry.job.fail("abandoned the comparison"));
  private final Map<Long, DigestReport> refused = new HashMap<>();
  private final ServiceLoop loop =
      ServiceLoop.named("digests")
          .interval(Duration.ofMinutes(1))
          .closeTimeout(Await.FOREVER)
          .build(this::step);

  /** A task's job, and what the leader has asked of it. */
  private static final class Entry {
    final DigestJob job;
    DigestTask task;
    long preparingNanos;
    boolean appended;

    Entry(DigestJob job) {
      this.job = job;
    }
  }

  /**
   * A loop that has not begun; see {@link #start}.
   *
   * @param replicas returns a shard's replica, or throws {@link ByssusException}
   */
  DigestLoop(IntFunction<Replica> replicas, MarkAppender marks, LongSupplier nanoTime) {
    this.replicas = replicas;
    this.marks = marks;
    this.nanoTime = nanoTime;
  }

  DigestLoop start() {
    loop.start();
    return this;
  }

  synchronized void report(HeartbeatRequest.Builder heartbeat) {
    heartbeat.addAllDigestReports(refused.values());
    entries.all().forEach(entry -> heartbeat.addDigestReports(entry.job.report()));
  }

  synchronized void answered(HeartbeatResponse response) {
    refused.clear();
    entries.assign(response.getDigestTasksList());
    for (DigestTask task : response.getDigestTasksList()) {
      entries.get(task.getId()).ifPresent(entry -> follow(entry, task, response.getLeaseMs()));
    }
  }

  private Optional<Entry> prepare(DigestTask task) {
    DigestReport.Builder refusal = DigestReport.newBuilder().setId(task.getId());
    if (task.getStarted()) {
      refused.put(task.getId(), refusal.setError("restarted during the comparison").build());
      return Optional.empty();
    }
    try {
      Replica replica = replicas.apply(task.getShard());
      return Optional.of(new Entry(DigestJob.start(task.getId(), replica, loop::wakeUp)));
    } catch (ByssusException e) {
      refused.put(task.getId(), refusal.setError("no longer holds its replica").build());
      return Optional.empty();
    }
  }

  /** The timeout includes a lease, within which the appending server receives its task. */
  private void follow(Entry entry, DigestTask task, long leaseMillis) {
    entry.task = task;
    if (!task.getStarted()) {
      entry.preparingNanos = nanoTime.getAsLong();
    } else if (nanoTime.getAsLong() - entry.preparingNanos
        > RECORD_TIMEOUT.plusMillis(leaseMillis).toNanos()) {
      entry.job.failIfWaiting(
          "did not reach the compared position within %d s; check its lag"
              .formatted(RECORD_TIMEOUT.toSeconds()));
    }
    if (task.getAppend()) {
      loop.wakeUp();
    }
  }

  /** Appends the requested records, and hashes the replicas that have reached theirs. */
  void step() {
    appendRequested();
    for (DigestJob job : jobs()) {
      job.hash(
          bytes -> {
            // Other replicas wait for these records, and a large shard takes minutes.
            appendRequested();
            limiter.acquire(Math.toIntExact(bytes));
          });
    }
  }

  private synchronized List<DigestJob> jobs() {
    return entries.all().stream().map(entry -> entry.job).toList();
  }

  private void appendRequested() {
    takeRequested().forEach(this::append);
  }

  private synchronized Map<DigestTask, DigestJob> takeRequested() {
    Map<DigestTask, DigestJob> requested = new LinkedHashMap<>();
    for (Entry entry : entries.all()) {
      if (entry.task.getAppend() && !entry.appended) {
        entry.appended = true;
        requested.put(entry.task, entry.job);
      }
    }
    return requested;
  }

  private void append(DigestTask task, DigestJob job) {
    CompletableFuture<Long> appended;
    try {
      appended = marks.digest(task.getShard(), task.getId());
    } catch (ByssusException e) {
      appended = CompletableFuture.failedFuture(e);
    }
    appended.exceptionally(
        failure -> {
          log.info(
              "Failed to append a digest record: shard={} reason={}",
              task.getShard(),
              failure.getMessage());
          job.failIfWaiting("failed to append to the log; check Kafka");
          return null;
        });
  }

  @Override
  public void close() {
    loop.stop();
    jobs().forEach(job -> job.fail("stopped during the comparison"));
    loop.close();
  }
}
