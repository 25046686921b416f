package io.byssus.engine.tracking;

import io.byssus.tables.TableRecord;
import io.byssus.tables.flow.DueTimes;
import java.util.Optional;

/** Determines the records that a {@link TrackerRun} writes. Used by one thread at a time. */
public interface TrackerFormat extends RowProjection {
  /**
   * A record of the output topic.
   *
   * @param value null for a tombstone
   */
  @SuppressWarnings("ArrayRecordComponent") // Kafka's own form; it is only passed on.
  record Encoded(byte[] key, byte[] value) {}

  /** Called before the tracker starts. If it throws, it is called again after a back-off. */
  default void prepare() {}

  /** The record for a change. It goes to the partition of the row's partition key. */
  Encoded changed(TrackedChange change);

  /** The record for {@link RowTracker.Output#passed}. It goes to the input's partition number. */
  Optional<Encoded> passed(TableRecord control);

  /** The record for one that cannot be read. It goes to the input's partition number. */
  Encoded unreadable(byte[] key, byte[] value, String problem);

  /**
   * Whether the consumer needs every change, and not only each row's last one. Kafka compacts by
   * timestamps, so the records then have the current time, and {@link TrackerStep#timeMs} returns
   * the time of their change.
   */
  default boolean needsEveryChange() {
    return false;
  }

  /** Whether the tracker publishes its {@link DueTimes}. */
  default boolean publishesDueTimes() {
    return false;
  }
}
