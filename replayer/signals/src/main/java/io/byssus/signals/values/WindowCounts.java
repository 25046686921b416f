package io.byssus.signals.values;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.BiPredicate;

/**
 * One window's part of counts that all windows store in one entry. A new item enters every window,
 * and so costs one read and one write.
 */
final class WindowCounts implements Counts {
  private final Counts shared;
  private final int offset;
  private final byte[] zeros;

  WindowCounts(Counts shared, int window, int windows) {
    this.shared = shared;
    this.offset = window * (1 + Long.BYTES);
    this.zeros = new byte[windows * (1 + Long.BYTES)];
  }

  @Override
  public byte[] get(byte[] key) {
    return own(shared.get(key));
  }

  @Override
  public void put(byte[] key, byte[] value) {
    byte[] entry = copy(key);
    ByteBuffer.wrap(entry, offset, 1 + Long.BYTES).put((byte) 1).put(value);
    shared.put(key, entry);
  }

  @Override
  public void delete(byte[] key) {
    byte[] entry = copy(key);
    Arrays.fill(entry, offset, offset + 1 + Long.BYTES, (byte) 0);
    if (Arrays.equals(entry, zeros)) {
      shared.delete(key);
    } else {
      shared.put(key, entry);
    }
  }

  /** It also passes the entries that only other windows count. */
  @Override
  public void scan(byte[] from, byte[] to, BiPredicate<byte[], byte[]> visitor) {
    shared.scan(from, to, (key, entry) -> entry[offset] == 0 || visitor.test(key, own(entry)));
  }

  private byte[] own(byte[] entry) {
    return entry == null || entry[offset] == 0
        ? null
        : Arrays.copyOfRange(entry, offset + 1, offset + 1 + Long.BYTES);
  }

  private byte[] copy(byte[] key) {
    byte[] entry = shared.get(key);
    return (entry == null ? zeros : entry).clone();
  }
}
