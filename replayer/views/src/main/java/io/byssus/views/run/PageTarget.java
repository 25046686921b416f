package io.byssus.views.run;

import io.byssus.engine.feed.RefusedRow;
import io.byssus.engine.feed.RowChanges;
import io.byssus.engine.feed.SinkTarget;
import io.byssus.engine.feed.Sweep;
import io.byssus.engine.feed.TablePartition;
import io.byssus.runtime.ServiceLoop;
import io.byssus.views.pipeline.PageFollower;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Follows pages of references at the pace of the workers: a row that touches a million documents
 * must not hold up those of others. Owns one thread.
 */
final class PageTarget implements SinkTarget {

  /** A batch stays open until all before it have ended, and one of those may take minutes. */
  private static final int MOST_OPEN_BATCHES = 20_000;

  private final PageFollower follower;
  private final ServiceLoop loop;

  PageTarget(String name, PageFollower follower, NotificationThrottle throttle) {
    this.follower = follower;
    this.loop =
        ServiceLoop.named(name)
            .build(
                () -> {
                  follower.awaitWork();
                  throttle.sent(follower.step());
                });
  }

  void start() {
    loop.start();
  }

  /** Why it makes no progress; empty: it does. */
  String problem() {
    return loop.lastError();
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

  @Override
  public int batchesAtATime() {
    return MOST_OPEN_BATCHES;
  }

  /** There are no snapshots of pages. */
  @Override
  public CompletableFuture<Void> sweep(TablePartition from, Sweep sweep) {
    return CompletableFuture.completedFuture(null);
  }

  /** Open pages are not committed, so their next owner follows them. */
  @Override
  public void close() {
    loop.close();
  }
}
