package io.byssus.storage;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * The two layouts of the keys of writers' windows and outcomes. A partitioned shard cuts its files
 * wherever the first five bytes of the keys change, which would give each writer files of its own.
 * Such a shard therefore pads these keys. The layout is not part of the replicated state: each
 * replica migrates when it is opened, and digests use the plain keys.
 */
enum WriterKeys {
  PLAIN(0),
  PADDED(3);

  private static final int PREFIX_BYTES = 2;
  private static final int WRITER_BYTES = 16;

  private final int writerAt;

  WriterKeys(int padding) {
    this.writerAt = PREFIX_BYTES + padding;
  }

  /** The layout of a store's keys. */
  static WriterKeys of(RecordRows.Rows rows) {
    return rows.get(ShardKeys.PADDED) == null ? PLAIN : PADDED;
  }

  /** Pads the keys in one batch, unless they are padded. Nothing else may use the store. */
  static void pad(ShardStore store) {
    if (of(store) == PADDED) {
      return;
    }
    ShardBatch batch = new ShardBatch(store);
    for (byte[] prefix : List.of(ShardKeys.OUTCOMES_PREFIX, ShardKeys.WRITERS_PREFIX)) {
      // Single deletions would each get a file.
      batch.deleteRange(prefix, ShardKeys.endOf(prefix));
      store.forEach(prefix, (key, value) -> batch.put(PLAIN.convert(key, PADDED), value));
    }
    batch.put(ShardKeys.PADDED, new byte[] {1});
    batch.write();
  }

  /** A key of this layout in another one. */
  byte[] convert(byte[] key, WriterKeys target) {
    int rest = key.length - writerAt;
    byte[] converted = Arrays.copyOf(Arrays.copyOf(key, PREFIX_BYTES), target.writerAt + rest);
    System.arraycopy(key, writerAt, converted, target.writerAt, rest);
    return converted;
  }

  byte[] window(WriterId writer) {
    return start(ShardKeys.WRITERS_PREFIX, writer, 0).array();
  }

  byte[] outcome(WriterId writer, long sequence) {
    return start(ShardKeys.OUTCOMES_PREFIX, writer, Long.BYTES).putLong(sequence).array();
  }

  private ByteBuffer start(byte[] prefix, WriterId writer, int moreBytes) {
    return ByteBuffer.allocate(writerAt + WRITER_BYTES + moreBytes)
        .put(prefix)
        .position(writerAt)
        .putLong(writer.high())
        .putLong(writer.low());
  }

  WriterId writerOf(byte[] key) {
    ByteBuffer buffer = ByteBuffer.wrap(key).position(writerAt);
    return new WriterId(buffer.getLong(), buffer.getLong());
  }

  long sequenceOf(byte[] outcomeKey) {
    return ByteBuffer.wrap(outcomeKey).getLong(writerAt + WRITER_BYTES);
  }
}
