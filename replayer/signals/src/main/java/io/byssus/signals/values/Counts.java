package io.byssus.signals.values;

import java.util.function.BiPredicate;

/** The sorted map in which {@link Aggregate}s count their inputs. */
public interface Counts {
  /** Returns null if there is no such entry. */
  byte[] get(byte[] key);

  void put(byte[] key, byte[] value);

  void delete(byte[] key);

  /** Visits the entries from {@code from} up to {@code to}, excluded, while it returns true. */
  void scan(byte[] from, byte[] to, BiPredicate<byte[], byte[]> visitor);
}
