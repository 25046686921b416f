package io.byssus.signals.state;

import io.byssus.engine.streams.Encoder;
import io.byssus.engine.streams.Keys;
import io.byssus.signals.values.Counts;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.BiPredicate;
import org.apache.kafka.streams.KeyValue;

/**
 * A sorted map within the state of one key.
 *
 * <p>No entry lies outside the bounds {@code min} and {@code max}, which are stored in the key's
 * head. With them an event that arrives in order needs no RocksDB iterator, and a scan does not
 * pass the tombstones of expired entries.
 */
final class Section implements Counts {
  private static final int FIRST_PAGE = 2;
  private static final int MAX_PAGE = 256;

  private final WriteBuffer store;
  private final byte[] prefix;

  /** Both are null if the section is known to be empty. */
  private byte[] min;

  private byte[] max;

  /** An entry; its key does not include the section's prefix. */
  @SuppressWarnings("ArrayRecordComponent") // Entries are never compared or changed.
  record Entry(byte[] key, byte[] value) {
    /** The time with which the key begins. */
    long timeMs() {
      return Keys.number(key);
    }
  }

  Section(WriteBuffer store, byte[] prefix, byte[] min, byte[] max) {
    this.store = store;
    this.prefix = prefix;
    this.min = min;
    this.max = max;
  }

  void writeBounds(int number, Encoder head) {
    if (min != null) {
      head.putByte(number).putBytes(min).putBytes(max);
    }
  }

  /** The key in the store. */
  byte[] storeKey(byte[] key) {
    return Keys.concat(prefix, key);
  }

  @Override
  public byte[] get(byte[] key) {
    return covers(key) ? store.get(storeKey(key)) : null;
  }

  @Override
  public void put(byte[] key, byte[] value) {
    store.put(storeKey(key), value);
    min = min == null || Keys.less(key, min) ? key : min;
    max = max == null || Keys.less(max, key) ? key : max;
  }

  @Override
  public void delete(byte[] key) {
    if (covers(key)) {
      store.put(storeKey(key), null);
      if (Arrays.equals(key, min)) {
        raiseMin(Keys.after(key));
      }
    }
  }

  @Override
  public void scan(byte[] from, byte[] to, BiPredicate<byte[], byte[]> visitor) {
    for (Entry entry : range(from, to)) {
      if (!visitor.test(entry.key(), entry.value())) {
        return;
      }
    }
  }

  /** The first entry, or null. */
  Entry first() {
    return ceiling(Keys.FIRST);
  }

  /** Moves the bounds to existing entries, so that the head retains no deleted key. */
  void tightenBounds() {
    first();
    floor(Keys.LAST);
  }

  /** The first entry at or after a key, or null. */
  Entry ceiling(byte[] key) {
    List<Entry> page = page(key, null, 1);
    return page.isEmpty() ? null : page.get(0);
  }

  /** The last entry at or before a key, or null. */
  Entry floor(byte[] key) {
    if (min == null || Keys.less(key, min)) {
      return null;
    }
    boolean last = !Keys.less(key, max);
    byte[] value = last ? store.get(storeKey(max)) : null;
    if (value != null) {
      return new Entry(max, value);
    }
    List<Entry> page = entries(store.page(storeKey(min), storeKey(last ? max : key), true, 1));
    Entry found = page.isEmpty() ? null : page.get(0);
    if (last) {
      max = found == null ? null : found.key();
      min = found == null ? null : min;
    }
    return found;
  }

  /**
   * The entries from {@code from} up to, but not including, {@code to}. The caller may change or
   * delete an entry that it has received.
   */
  Iterable<Entry> range(byte[] from, byte[] to) {
    return () ->
        new Iterator<>() {
          private Iterator<Entry> page = Collections.emptyIterator();
          private byte[] next = from;
          private int limit = FIRST_PAGE;

          @Override
          public boolean hasNext() {
            if (!page.hasNext() && next != null) {
              List<Entry> read = page(next, to, limit);
              next = read.isEmpty() ? null : Keys.after(read.get(read.size() - 1).key());
              limit = Math.min(MAX_PAGE, 4 * limit);
              page = read.iterator();
            }
            return page.hasNext();
          }

          @Override
          public Entry next() {
            if (!hasNext()) {
              throw new NoSuchElementException();
            }
            return page.next();
          }
        };
  }

  /**
   * Deletes entries before a key, as far as the step's budget allows.
   *
   * @return how many were deleted
   */
  int deleteBefore(byte[] end, Step step) {
    int deleted = 0;
    for (Entry entry : range(Keys.FIRST, end)) {
      if (step.mustYield()) {
        break;
      }
      store.put(storeKey(entry.key()), null);
      raiseMin(Keys.after(entry.key()));
      step.spend(entry.value().length);
      deleted++;
    }
    return deleted;
  }

  /** Reads from {@code from} on; {@code to} is excluded, and null means no end. */
  private List<Entry> page(byte[] from, byte[] to, int limit) {
    if (min == null || Keys.less(max, from)) {
      return List.of();
    }
    boolean fromStart = !Keys.less(min, from);
    byte[] start = fromStart ? min : from;
    if (to != null && !Keys.less(start, to)) {
      return List.of();
    }
    boolean toEnd = to == null || Keys.less(max, to);
    List<Entry> page;
    if (Arrays.equals(start, max)) {
      byte[] value = store.get(storeKey(max));
      page = value == null ? List.of() : List.of(new Entry(max, value));
    } else {
      page = entries(store.page(storeKey(start), storeKey(toEnd ? max : to), false, limit));
      if (!page.isEmpty() && Arrays.equals(page.get(page.size() - 1).key(), to)) {
        page = page.subList(0, page.size() - 1);
      }
    }
    if (fromStart && !page.isEmpty()) {
      min = page.get(0).key();
    } else if (fromStart) {
      raiseMin(toEnd ? Keys.after(max) : to);
    }
    return page;
  }

  private List<Entry> entries(List<KeyValue<byte[], byte[]>> stored) {
    return stored.stream()
        .map(e -> new Entry(Arrays.copyOfRange(e.key, prefix.length, e.key.length), e.value))
        .toList();
  }

  private boolean covers(byte[] key) {
    return min != null && !Keys.less(key, min) && !Keys.less(max, key);
  }

  private void raiseMin(byte[] key) {
    min = max == null || Keys.less(max, key) ? null : key;
    max = min == null ? null : max;
  }
}
