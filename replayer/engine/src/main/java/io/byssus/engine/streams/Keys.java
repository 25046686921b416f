package io.byssus.engine.streams;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;

/** Keys of entries, which the store orders as unsigned bytes. */
public final class Keys {
  public static final Comparator<byte[]> ORDER = Arrays::compareUnsigned;
  public static final byte[] FIRST = {};

  /** Follows every key that begins with a time or a counter. */
  public static final byte[] LAST = of(Long.MAX_VALUE);

  private Keys() {}

  /** The key of a number, which precedes all other keys that begin with it. */
  public static byte[] of(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number ^ Long.MIN_VALUE).array();
  }

  /** The number with which a key begins. */
  public static long number(byte[] key) {
    return ByteBuffer.wrap(key).getLong() ^ Long.MIN_VALUE;
  }

  public static byte[] concat(byte[] first, byte[] second) {
    byte[] both = Arrays.copyOf(first, first.length + second.length);
    System.arraycopy(second, 0, both, first.length, second.length);
    return both;
  }

  /** The smallest key that follows {@code key}. */
  public static byte[] after(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }

  /** The smallest key that follows all keys with a prefix, which must have a byte below 0xFF. */
  public static byte[] afterPrefix(byte[] prefix) {
    int last = prefix.length - 1;
    while (prefix[last] == -1) {
      last--;
    }
    byte[] end = Arrays.copyOf(prefix, last + 1);
    end[last]++;
    return end;
  }

  public static boolean less(byte[] first, byte[] second) {
    return Arrays.compareUnsigned(first, second) < 0;
  }
}
