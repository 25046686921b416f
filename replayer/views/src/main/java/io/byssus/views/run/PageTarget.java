package io.byssus.views.run;

import io.byssus.clustermap.Backoff;
import io.byssus.sinks.RefusedRow;
import io.byssus.sinks.RowChanges;
import io.byssus.sinks.SinkTarget;
import io.byssus.sinks.Sweep;
import io.byssus.sinks.TablePartition;
import io.byssus.views.pipeline.PageFollower;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows pages of references at the pace of the workers: a row that touches a million documents
 * must not hold up those of others. Owns one thread.
 */
final class PageTarget implements SinkTarget {
  private static final Logger log = LoggerFactory.getLogger(PageTarget.class);

  /** A batch stays open until all before it have ended, and one of those may take minutes. */
  private static final int MOST_OPEN_BATCHES = 20_000;

  private final PageFollower follower;
  private final NotificationThrottle throttle;
  private final Thread thread;
  private volatile boolean closed;
  private volatile String problem = "";

  PageTarget(String name, PageFollower follower, NotificationThrottle throttle) {
    this.follower = follower;
    this.throttle = throttle;
    this.thread = new Thread(this::run, name);
    thread.setDaemon(true);
  }

  void start() {
    thread.start();
  }

  /** Why it makes no progress; empty: it does. */
  String problem() {
    return problem;
  }

  @Override
  public CompletableFuture<List<RefusedRow>> write(TablePartition from, RowChanges changes) {
    return CompletableFuture.allOf(
            changes.latest().stream()
                .map(change -> NotificationSender.page(change.columns().toByteArray()))
                .map(follower::add)
                .toArray(CompletableFuture[]::new))
        .thenApply(followed -> List.of());
  }

  private void run() {
    Backoff pauses = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(5), new Random());
    try {
      while (!closed) {
        follower.awaitWork();
        step(pauses);
      }
    } catch (InterruptedException e) {
      // Closed. Open pages are not committed, so their next owner follows them.
    }
  }

  private void step(Backoff pauses) throws InterruptedException {
    try {
      throttle.sent(follower.step());
      problem = "";
      pauses.reset();
    } catch (ExecutionException | RuntimeException e) {
      if (!closed) {
        problem = String.valueOf(e.getMessage());
        log.warn("{} tries its pages again: {}", thread.getName(), e.toString());
        TimeUnit.NANOSECONDS.sleep(pauses.nextNanos());
      }
    }
  }

  @Override
  public int batchesAtATime() {
    return MOST_OPEN_BATCHES;
  }

  /** There are no snapshots of pages. */
  @Override
  public CompletableFuture<Void> sweep(TablePartition from, Sweep sweep) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public void close() {
    closed = true;
    thread.interrupt();
  }
}
