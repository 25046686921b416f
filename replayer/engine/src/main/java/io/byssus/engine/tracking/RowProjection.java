package io.byssus.engine.tracking;

import com.google.protobuf.ByteString;
import io.byssus.tables.TableRecord;
import io.byssus.tables.flow.Envelope;
import java.util.Optional;
import java.util.Set;

/** Computes the part of a row whose changes a {@link RowTracker} reports. */
public interface RowProjection {
  /**
   * The output for a row; empty if the row is to count as absent.
   *
   * @param row a {@link TableRecord.Written} or a {@link TableRecord.TooLarge}
   * @param key the Kafka key from which it was read
   * @param value the Kafka value from which it was read
   */
  Optional<ByteString> output(TableRecord row, byte[] key, byte[] value);

  /** The columns of a captured table without which no output can be computed. */
  default Set<String> namedColumns() {
    return Set.of();
  }

  /** Whether two outputs show a change of the row, although the table's columns may differ. */
  default boolean differs(ByteString before, ByteString after) {
    return true;
  }

  /** The time of a change. */
  default long timeMs(Envelope envelope) {
    return envelope.timeMs();
  }

  /** Whether {@link TrackedChange#before} needs the bytes. If not, only a digest is stored. */
  default boolean keepsOutput() {
    return false;
  }
}
