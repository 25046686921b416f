package io.byssus.views.run;

import io.byssus.tables.ViewNames;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Paces whatever notifies documents in bulk by the progress of the workers, so that other changes
 * never queue behind much of it. For one thread.
 */
final class NotificationThrottle {
  /** Of a partition; worked off in a fraction of a second. */
  private static final long MOST_WAITING = 500;

  private static final long POLL_MILLIS = 20;

  /** About so many notifications follow each wait. */
  static final int BATCH = 1_000;

  private static final long MOST_CREDIT = 20_000;

  private final Admin admin;
  private final String workers;
  private final Map<TopicPartition, OffsetSpec> latest = new HashMap<>();

  /** Notifications that may pass without a wait. */
  private long credit;

  NotificationThrottle(Admin admin, ViewNames names, int partitions) {
    this.admin = admin;
    this.workers = names.workers();
    for (int partition = 0; partition < partitions; partition++) {
      latest.put(new TopicPartition(names.notifications(), partition), OffsetSpec.latest());
    }
  }

  /**
   * Counts notifications. After a batch of them, waits until little is left of the notifications
   * that there are now. Later ones do not count: workers that are always busy would keep the caller
   * waiting for ever. Where others have much waiting, the caller may add half as much before it
   * waits again.
   */
  void sent(int notifications) throws ExecutionException, InterruptedException {
    credit -= notifications;
    if (credit > 0) {
      return;
    }
    Map<TopicPartition, ListOffsetsResultInfo> ends = admin.listOffsets(latest).all().get();
    long found = excess(ends);
    for (long left = found; left > 0; left = excess(ends)) {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    credit = Math.max(BATCH, Math.min(MOST_CREDIT, found / 2));
  }

  private long excess(Map<TopicPartition, ListOffsetsResultInfo> ends)
      throws ExecutionException, InterruptedException {
    Map<TopicPartition, OffsetAndMetadata> committed =
        admin.listConsumerGroupOffsets(workers).partitionsToOffsetAndMetadata().get();
    return ends.entrySet().stream()
        .mapToLong(
            end -> {
              OffsetAndMetadata done = committed.get(end.getKey());
              return Math.max(
                  0, end.getValue().offset() - (done == null ? 0 : done.offset()) - MOST_WAITING);
            })
        .sum();
  }
}
