package io.byssus.engine.tracking;

import io.byssus.engine.streams.Encoder;
import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A control record whose sweep is not finished, or that waits for an earlier one.
 *
 * @param next the store key at which the sweep continues; empty before its first step
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record PendingControl(byte[] key, byte[] value, long offset, long timestampMs, byte[] next) {
  static PendingControl read(byte[] stored) {
    ByteBuffer in = ByteBuffer.wrap(stored);
    return new PendingControl(
        Encoder.getBytes(in),
        Encoder.getBytes(in),
        in.getLong(),
        in.getLong(),
        Encoder.getBytes(in));
  }

  TableRecord record() {
    return TableRecordReader.read(key, value);
  }

  /** The rows whose last record has a lower offset are deleted. */
  long sweepsBefore() {
    TableRecord record = record();
    if (record instanceof TableRecord.EndOfSnapshot end) {
      return end.begin();
    }
    return record instanceof TableRecord.Truncated ? offset : 0;
  }

  /** The partition keys to which the sweep is limited; empty if it covers the whole table. */
  List<String> partitionKeys() {
    return record() instanceof TableRecord.EndOfSnapshot end ? end.partitionKeys() : List.of();
  }

  PendingControl continuingAt(byte[] storeKey) {
    return new PendingControl(key, value, offset, timestampMs, storeKey);
  }

  byte[] toBytes() {
    return new Encoder()
        .putBytes(key)
        .putBytes(value)
        .putLong(offset)
        .putLong(timestampMs)
        .putBytes(next)
        .toBytes();
  }
}
