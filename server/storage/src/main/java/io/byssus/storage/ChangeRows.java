package io.byssus.storage;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.byssus.proto.kv.v1.Key;
import io.byssus.proto.kv.v1.Record;
import io.byssus.proto.kv.v1.RecordChange;
import io.byssus.proto.kv.v1.RecordChangeKind;
import java.nio.ByteBuffer;

/**
 * Encodes the row of a change. Numbers are big-endian; the kind is a {@link RecordChangeKind}.
 *
 * <pre>
 * layout(1) kind(1) clock(8) version(8) expires(8) key length(2) record key, value
 * </pre>
 */
final class ChangeRows {
  private static final byte LAYOUT = 1;
  private static final int HEAD_BYTES = 28;

  private ChangeRows() {}

  static byte[] encode(
      RecordChangeKind kind,
      long clockMillis,
      byte[] recordKey,
      long version,
      long expiresMillis,
      ByteString value) {
    byte[] row = new byte[HEAD_BYTES + recordKey.length + value.size()];
    ByteBuffer.wrap(row)
        .put(LAYOUT)
        .put((byte) kind.getNumber())
        .putLong(clockMillis)
        .putLong(version)
        .putLong(expiresMillis)
        .putShort((short) recordKey.length)
        .put(recordKey);
    value.copyTo(row, HEAD_BYTES + recordKey.length);
    return row;
  }

  static RecordChange decode(long position, byte[] row) {
    ByteBuffer buffer = ByteBuffer.wrap(row);
    if (buffer.get() != LAYOUT) {
      throw new IllegalStateException(
          "a stored change has a layout that this release does not support");
    }
    RecordChange.Builder change =
        RecordChange.newBuilder()
            .setPosition(position)
            .setKindValue(buffer.get())
            .setTimeMs(buffer.getLong());
    Record.Builder record =
        Record.newBuilder().setVersion(buffer.getLong()).setExpiresMs(buffer.getLong());
    byte[] recordKey = new byte[buffer.getShort()];
    buffer.get(recordKey);
    record.setValue(UnsafeByteOperations.unsafeWrap(row, buffer.position(), buffer.remaining()));
    return change.setKey(key(recordKey)).setRecord(record).build();
  }

  static Key key(byte[] recordKey) {
    RecordKey name = ShardKeys.nameOf(recordKey);
    return Key.newBuilder().setPartitionKey(name.partitionKey()).setSortKey(name.sortKey()).build();
  }
}
