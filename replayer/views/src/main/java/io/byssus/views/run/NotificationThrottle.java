package io.byssus.views.run;

import io.byssus.runtime.Await;
import io.byssus.runtime.kafka.Topics;
import io.byssus.views.spec.ViewNames;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * Paces whatever notifies documents in bulk by the progress of the workers, so that other changes
 * never queue behind much of it. For one thread.
 */
public final class NotificationThrottle {
  /** Of a partition; worked off in a fraction of a second. */
  private static final long MOST_WAITING = 500;

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  private static final long MAX_EXTRA_POLL_NANOS = Duration.ofMillis(500).toNanos();

  /** About so many notifications follow each wait. */
  public static final int BATCH = 1_000;

  private static final long MOST_CREDIT = 20_000;

  private final Topics topics;
  private final String workers;
  private final List<TopicPartition> partitions;

  /** Notifications that may pass without a wait. */
  private long credit;

  public NotificationThrottle(Topics topics, ViewNames names, int partitions) {
    this.topics = topics;
    this.workers = names.workers();
    this.partitions = Topics.partitions(names.notifications(), partitions);
  }

  /**
   * Counts notifications. After a batch of them, waits until little is left of the notifications
   * that there are now. Later ones do not count: workers that are always busy would keep the caller
   * waiting for ever. Where others have much waiting, the caller may add half as much before it
   * waits again.
   */
  public void sent(int notifications) throws InterruptedException {
    credit -= notifications;
    if (credit > 0) {
      return;
    }
    Map<TopicPartition, Long> ends = topics.ends(partitions);
    long found = excess(ends);
    long start = System.nanoTime();
    for (long left = found; left > 0; left = excess(ends)) {
      // An owner commits no notifications while it indexes an epoch, which can take minutes.
      Await.pause(
          POLL_INTERVAL.plusNanos(Math.min((System.nanoTime() - start) / 8, MAX_EXTRA_POLL_NANOS)));
    }
    credit = Math.max(BATCH, Math.min(MOST_CREDIT, found / 2));
  }

  private long excess(Map<TopicPartition, Long> ends) {
    Map<TopicPartition, Long> committed = topics.committed(workers);
    return partitions.stream()
        .mapToLong(p -> Math.max(0, ends.get(p) - committed.getOrDefault(p, 0L) - MOST_WAITING))
        .sum();
  }
}
