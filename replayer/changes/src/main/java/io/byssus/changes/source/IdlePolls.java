package io.byssus.changes.source;

import io.byssus.changes.database.ChangeStream;
import io.byssus.tables.Probe;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Keeps an idle capture task in its stream's poll for longer, because the rest of the task's loop
 * costs more than the poll. A change still ends the wait. For the task's thread.
 */
final class IdlePolls {
  private static final long IDLE_AFTER_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** The delay of the first probe or snapshot request after an idle time. */
  private static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

  private long activeAt = System.nanoTime();

  /** Polls the stream: once, or until it has records if the task is idle. */
  List<SourceRecord> poll(ChangeStream stream) throws InterruptedException {
    long start = System.nanoTime();
    List<SourceRecord> records;
    do {
      records = stream.poll();
    } while ((records == null || records.isEmpty())
        && start - activeAt > IDLE_AFTER_NANOS
        && !stream.isAway()
        && System.nanoTime() - start < MAX_WAIT_NANOS);
    return records;
  }

  /** Takes the results of one round of the task. No caller waits for a passive probe. */
  void update(List<SourceRecord> written, List<Probe> probes, boolean copying) {
    if (copying || TopicRecords.changes(written) > 0 || !probes.stream().allMatch(Probe::passive)) {
      activeAt = System.nanoTime();
    }
  }
}
