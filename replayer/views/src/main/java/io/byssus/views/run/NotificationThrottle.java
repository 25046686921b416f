package io.byssus.views.run;

import io.byssus.views.ViewNames;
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
 * never queue behind much of it. Thread-safe.
 */
final class NotificationThrottle {
  /** Of a partition; worked off in a fraction of a second. */
  private static final long MOST_WAITING = 500;

  private static final long POLL_MILLIS = 20;

  private final Admin admin;
  private final String workers;
  private final Map<TopicPartition, OffsetSpec> latest = new HashMap<>();

  NotificationThrottle(Admin admin, ViewNames names, int partitions) {
    this.admin = admin;
    this.workers = names.workers();
    for (int partition = 0; partition < partitions; partition++) {
      latest.put(new TopicPartition(names.notifications(), partition), OffsetSpec.latest());
    }
  }

  /**
   * Waits until little is left of the notifications that there are now. Later ones do not count:
   * workers that are always busy would keep the caller waiting for ever.
   */
  void await() throws ExecutionException, InterruptedException {
    Map<TopicPartition, ListOffsetsResultInfo> ends = admin.listOffsets(latest).all().get();
    while (!isNear(ends)) {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  private boolean isNear(Map<TopicPartition, ListOffsetsResultInfo> ends)
      throws ExecutionException, InterruptedException {
    Map<TopicPartition, OffsetAndMetadata> committed =
        admin.listConsumerGroupOffsets(workers).partitionsToOffsetAndMetadata().get();
    return ends.entrySet().stream()
        .allMatch(
            end -> {
              OffsetAndMetadata done = committed.get(end.getKey());
              return end.getValue().offset() - (done == null ? 0 : done.offset()) <= MOST_WAITING;
            });
  }
}
