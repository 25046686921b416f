package io.byssus.signals.topology;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.tables.ControlRecords;
import java.time.Instant;
import java.util.List;
import org.apache.kafka.streams.test.TestRecord;

/** Builds the records of a table's topic, whose primary key is the BIGINT column {@code id}. */
final class TableLog {
  private TableLog() {}

  /** A change as capture writes it; {@code row} is null for a deletion. */
  static TestRecord<byte[], byte[]> change(String op, int id, String row, long timeMs) {
    return change(op, id, row, timeMs, "");
  }

  /** The same with the digest of a snapshot's schema. */
  static TestRecord<byte[], byte[]> change(
      String op, int id, String row, long timeMs, String schema) {
    String digest = schema.isEmpty() ? "" : ",\"schema_digest\":\"" + schema + "\"";
    String value =
        "{\"op\":\"%s\",\"before\":null,\"after\":%s%s,\"source\":{\"ts_ms\":%d}}"
            .formatted(op, row, digest, timeMs);
    // Capture is behind the database.
    return record(key(id), value.getBytes(UTF_8), timeMs + 7);
  }

  /** A result as a definition writes it; {@code row} is null for a tombstone. */
  static TestRecord<byte[], byte[]> result(int id, String row, long timeMs) {
    byte[] value = row == null ? null : ("{\"op\":\"u\",\"after\":" + row + "}").getBytes(UTF_8);
    return record(key(id), value, timeMs);
  }

  static TestRecord<byte[], byte[]> endOfSnapshot(long begin, long timeMs) {
    return endOfSnapshot(begin, timeMs, "");
  }

  static TestRecord<byte[], byte[]> endOfSnapshot(long begin, long timeMs, String schema) {
    return record(
        ControlRecords.endOfSnapshotKey(List.of()),
        ControlRecords.endOfSnapshot(begin, List.of(), schema),
        timeMs);
  }

  static TestRecord<byte[], byte[]> truncated(long timeMs) {
    return record(ControlRecords.truncated(), ControlRecords.truncated(), timeMs);
  }

  static TestRecord<byte[], byte[]> record(byte[] key, byte[] value, long timeMs) {
    return new TestRecord<>(key, value, Instant.ofEpochMilli(timeMs));
  }

  static byte[] key(int id) {
    return ("{\"id\":\"" + id + "\"}").getBytes(UTF_8);
  }
}
