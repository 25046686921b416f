package io.byssus.wal;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.log.v1.LogRecord;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;

/** Appends for tests whose records must reach the log. */
final class Appends {
  private Appends() {}

  /**
   * Appends a record, and repeats that while it is certainly not written. A new producer waits only
   * one second for the topic's metadata, and a slow acknowledgement shuts the shard's gate.
   */
  static CompletableFuture<Long> handOver(Wal wal, int shard, LogRecord record) {
    CompletableFuture<Long> first = wal.append(shard, record);
    if (!isUnavailable(first)) {
      return first;
    }
    return Awaitility.await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> wal.append(shard, record), answer -> !isUnavailable(answer));
  }

  private static boolean isUnavailable(CompletableFuture<Long> answer) {
    if (!answer.isCompletedExceptionally()) {
      return false;
    }
    Throwable failure = answer.handle((offset, thrown) -> thrown).join();
    return failure instanceof ByssusException known && known.code() == ErrorCode.LOG_UNAVAILABLE;
  }
}
