package io.byssus.storage;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.rocksdb.WriteBatch;

/**
 * A write batch as RocksDB writes it down, made here: handed over row by row, each row costs a call
 * out of the JVM, which is a tenth of what it takes to apply it.
 *
 * <pre>
 * batch    sequence(8) = 0, rows(4, little-endian), row, row, …
 * row      1 key value | 0 key | 15 from to
 * key …    length (7 bits a byte, the lowest first), bytes
 * </pre>
 */
final class BatchBytes {
  private static final int ROWS_AT = 8;
  private static final int HEADER = 12;
  private static final int MOST_LENGTH_BYTES = 5;
  private static final byte DELETION = 0;
  private static final byte VALUE = 1;
  private static final byte RANGE_DELETION = 15;
  private static final int USUAL = 16 << 10;
  private static final int KEPT = 4 << 20;

  private static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

  private byte[] bytes = new byte[USUAL];
  private int end = HEADER;
  private int rows;

  void put(byte[] key, byte[] value) {
    begin(VALUE, key.length + value.length);
    add(key);
    add(value);
  }

  void delete(byte[] key) {
    begin(DELETION, key.length);
    add(key);
  }

  /** Deletes from a key to another, excluded. */
  void deleteRange(byte[] from, byte[] to) {
    begin(RANGE_DELETION, from.length + to.length);
    add(from);
    add(to);
  }

  int size() {
    return end;
  }

  /** The batch, to be closed. */
  WriteBatch toBatch() {
    INTS.set(bytes, ROWS_AT, rows);
    return new WriteBatch(Arrays.copyOf(bytes, end));
  }

  void clear() {
    if (bytes.length > KEPT) {
      bytes = new byte[USUAL];
    }
    end = HEADER;
    rows = 0;
  }

  private void begin(byte kind, int length) {
    int most = end + 1 + 2 * MOST_LENGTH_BYTES + length;
    if (most > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(most, bytes.length * 2));
    }
    bytes[end++] = kind;
    rows++;
  }

  private void add(byte[] part) {
    int length = part.length;
    while (length > 0x7F) {
      bytes[end++] = (byte) (length | 0x80);
      length >>>= 7;
    }
    bytes[end++] = (byte) length;
    System.arraycopy(part, 0, bytes, end, part.length);
    end += part.length;
  }
}
