package io.byssus.engine.tracking;

import com.google.protobuf.ByteString;
import io.byssus.engine.streams.Encoder;
import java.nio.ByteBuffer;

/**
 * What a {@link RowTracker} stores for a row.
 *
 * @param key the Kafka key; empty if the row is absent, and only its time is still needed
 * @param digest of the last output
 * @param output the last output, if the projection keeps it
 * @param offset of the row's last record
 * @param timeMs of the row's last change
 * @param dueMs when the row expires, or when the entry of an absent row is deleted
 */
record TrackedRow(
    ByteString key, ByteString digest, ByteString output, long offset, long timeMs, long dueMs) {
  static TrackedRow absent(long offset, long timeMs, long dueMs) {
    return new TrackedRow(
        ByteString.EMPTY, ByteString.EMPTY, ByteString.EMPTY, offset, timeMs, dueMs);
  }

  static TrackedRow read(byte[] stored) {
    ByteBuffer in = ByteBuffer.wrap(stored);
    return new TrackedRow(
        bytes(in), bytes(in), bytes(in), in.getLong(), in.getLong(), in.getLong());
  }

  private static ByteString bytes(ByteBuffer in) {
    return ByteString.copyFrom(Encoder.getBytes(in));
  }

  boolean exists() {
    return !key.isEmpty();
  }

  byte[] toBytes() {
    return new Encoder()
        .putBytes(key.toByteArray())
        .putBytes(digest.toByteArray())
        .putBytes(output.toByteArray())
        .putLong(offset)
        .putLong(timeMs)
        .putLong(dueMs)
        .toBytes();
  }
}
