package io.byssus.engine.tracking;

import io.byssus.engine.streams.WorkSchedule;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.flow.DueTimes;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.apache.kafka.streams.processor.api.ProcessingContext;
import org.apache.kafka.streams.processor.api.Record;

/**
 * Runs a {@link RowTracker} in a Kafka Streams task: applies its records, schedules its sweeps and
 * expiries, and publishes their {@link DueTimes}. For the stream thread.
 */
public final class TrackerDriver implements AutoCloseable {
  /** The published time can change without a record or a timer. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(1);

  private final ProcessingContext context;
  private final RowTracker tracker;
  private final Step step;
  private final WorkSchedule schedule;

  /** Negative until this instance of the task has published a time. */
  private long publishedDueMs = -1;

  /** What differs between the processors that track rows. */
  public interface Step {
    /** Sends a row that cannot be read to the dead letters. */
    void unreadable(Record<byte[], byte[]> record, RowTracker.UnreadableException cause);

    /** The due time to publish. */
    long dueMs(long nowMs);

    /** Forwards a record with a due time. */
    void publish(long dueMs, long nowMs);

    /** Called before the tracker can produce output. */
    default void beforeWork() {}
  }

  /** Creates the driver of a task, whose work may take {@code budget} at a time. */
  public TrackerDriver(ProcessingContext context, RowTracker tracker, Step step, Duration budget) {
    this.context = context;
    this.tracker = tracker;
    this.step = step;
    this.schedule = new WorkSchedule(context, new Work(), budget, MAX_WAIT);
  }

  /** Processes the task's current record, whose change happened at a time. */
  public void apply(Record<byte[], byte[]> record, long timeMs) {
    if (tracker.skips(record.headers())) {
      return;
    }
    step.beforeWork();
    long offset = context.recordMetadata().orElseThrow().offset();
    long nowMs = context.currentSystemTimeMs();
    boolean control = ControlRecords.isKey(record.key());
    try {
      tracker.apply(record.key(), record.value(), offset, timeMs, nowMs);
    } catch (RowTracker.UnreadableException e) {
      if (control) {
        // It may be a sweep of a newer release, which must not be skipped.
        throw e;
      }
      step.unreadable(record, e);
    }
    if (control) {
      schedule.runAfterRecord(nowMs);
      return;
    }
    schedule.recordProcessed();
    if (publishedDueMs < 0 || step.dueMs(nowMs) < publishedDueMs) {
      publish(nowMs);
    }
  }

  private void publish(long nowMs) {
    long dueMs = step.dueMs(nowMs);
    if (dueMs != publishedDueMs) {
      publishedDueMs = dueMs;
      step.publish(dueMs, nowMs);
    }
  }

  @Override
  public void close() {
    schedule.close();
  }

  private final class Work implements WorkSchedule.Work {
    @Override
    public long dueMs(long nowMs) {
      return tracker.isBehind(nowMs) ? 0 : tracker.dueMs();
    }

    @Override
    public void run(long nowMs, BooleanSupplier mayContinue) {
      step.beforeWork();
      tracker.work(nowMs, mayContinue);
      publish(nowMs);
    }
  }
}
