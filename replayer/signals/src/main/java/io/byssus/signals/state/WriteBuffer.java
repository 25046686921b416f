package io.byssus.signals.state;

import io.byssus.replayer.streams.Keys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;

/** Holds the writes of one step until {@link #flush}, so that a failed step changes nothing. */
final class WriteBuffer {
  private static final int MAX_PAGE_BYTES = 1 << 20;

  private final KeyValueStore<byte[], byte[]> store;

  /** A null value is a deletion. */
  private final NavigableMap<byte[], byte[]> writes = new TreeMap<>(Keys.ORDER);

  WriteBuffer(KeyValueStore<byte[], byte[]> store) {
    this.store = store;
  }

  byte[] get(byte[] key) {
    return writes.containsKey(key) ? writes.get(key) : store.get(key);
  }

  /** Writes an entry, or deletes it if {@code value} is null. */
  void put(byte[] key, byte[] value) {
    writes.put(key, value);
  }

  /**
   * Reads the first or last entries from {@code from} to {@code to}, both included.
   *
   * @return at most {@code limit} entries, fewer if they are large; empty only if there are none
   */
  List<KeyValue<byte[], byte[]>> page(byte[] from, byte[] to, boolean reverse, int limit) {
    NavigableMap<byte[], byte[]> own = writes.subMap(from, true, to, true);
    Iterator<Map.Entry<byte[], byte[]>> buffered =
        (reverse ? own.descendingMap() : own).entrySet().iterator();
    Map.Entry<byte[], byte[]> write = buffered.hasNext() ? buffered.next() : null;
    List<KeyValue<byte[], byte[]>> page = new ArrayList<>();
    int bytes = 0;
    try (KeyValueIterator<byte[], byte[]> stored =
        reverse ? store.reverseRange(from, to) : store.range(from, to)) {
      while (page.size() < limit && bytes < MAX_PAGE_BYTES && (write != null || stored.hasNext())) {
        int order;
        if (write == null || !stored.hasNext()) {
          order = write == null ? 1 : -1;
        } else {
          order = Arrays.compareUnsigned(write.getKey(), stored.peekNextKey()) * (reverse ? -1 : 1);
        }
        KeyValue<byte[], byte[]> entry = order >= 0 ? stored.next() : null;
        if (order <= 0) {
          entry = KeyValue.pair(write.getKey(), write.getValue());
          write = buffered.hasNext() ? buffered.next() : null;
        }
        if (entry.value != null) {
          page.add(entry);
          bytes += entry.value.length;
        }
      }
    }
    return page;
  }

  void flush() {
    writes.forEach(store::put);
    writes.clear();
  }
}
