package io.byssus.signals.state;

import io.byssus.engine.streams.Keys;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.kafka.streams.KeyValue;

/** Holds the writes of one step until {@link #flush}, so that a failed step changes nothing. */
final class WriteBuffer {
  private static final int MAX_PAGE_BYTES = 1 << 20;

  private final PartitionStore store;

  /** A null value is a deletion. */
  private final NavigableMap<byte[], byte[]> writes = new TreeMap<>(Keys.ORDER);

  WriteBuffer(PartitionStore store) {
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
    return store.scan(
        from,
        to,
        reverse,
        stored -> {
          var entries = new Overlay(writes.subMap(from, true, to, true), stored, reverse);
          List<KeyValue<byte[], byte[]>> page = new ArrayList<>();
          int bytes = 0;
          while (page.size() < limit && bytes < MAX_PAGE_BYTES && entries.hasNext()) {
            bytes += entries.peek().value.length;
            page.add(entries.next());
          }
          return page;
        });
  }

  void flush() {
    writes.forEach(store::put);
    writes.clear();
  }
}
