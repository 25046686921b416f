package io.byssus.signals.state;

import com.google.common.cache.CacheBuilder;
import io.byssus.engine.streams.Keys;
import io.byssus.engine.streams.SortedStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;

/**
 * Buffers the writes to one partition's store until {@link #flush}, so that an entry is written
 * once for each commit, and caches the entries that are read. It must be discarded if the
 * transaction aborts. See decision 0078. Not thread-safe.
 */
public final class PartitionStore implements SortedStore {
  private static final int ENTRY_BYTES = 160;

  /** All partitions of a process share a 32nd of its heap. */
  private static final ConcurrentMap<Slot, byte[]> CACHE =
      CacheBuilder.newBuilder()
          .maximumWeight(Runtime.getRuntime().maxMemory() / 32)
          .weigher((Slot slot, byte[] value) -> weight(slot.key.get(), value))
          .<Slot, byte[]>build()
          .asMap();

  private final KeyValueStore<byte[], byte[]> store;
  private final long maxBufferedBytes;
  private final Object identity = new Object();
  private final NavigableMap<byte[], byte[]> writes = new TreeMap<>(Keys.ORDER);
  private long bufferedBytes;

  private record Slot(Object store, Bytes key) {}

  /** Beyond {@code maxBufferedBytes} of heap, the writes are flushed early. */
  public PartitionStore(KeyValueStore<byte[], byte[]> store, long maxBufferedBytes) {
    this.store = store;
    this.maxBufferedBytes = maxBufferedBytes;
  }

  /** For tests that change a store as its previous owner would have. */
  public static void clearCache() {
    CACHE.clear();
  }

  private static int weight(byte[] key, byte[] value) {
    return ENTRY_BYTES + key.length + (value == null ? 0 : value.length);
  }

  @Override
  public byte[] get(byte[] key) {
    Map.Entry<byte[], byte[]> write = writes.ceilingEntry(key);
    if (write != null && Arrays.equals(write.getKey(), key)) {
      return write.getValue();
    }
    Slot slot = slot(key);
    byte[] value = CACHE.get(slot);
    if (value == null && (value = store.get(key)) != null) {
      CACHE.put(slot, value);
    }
    return value;
  }

  private Slot slot(byte[] key) {
    return new Slot(identity, Bytes.wrap(key));
  }

  @Override
  public void put(byte[] key, byte[] value) {
    byte[] replaced = writes.put(key, value);
    bufferedBytes += weight(key, value) - (replaced == null ? 0 : weight(key, replaced));
    if (bufferedBytes > maxBufferedBytes) {
      flush();
    }
  }

  @Override
  public <T> T scan(
      byte[] from, byte[] to, Function<Iterator<KeyValue<byte[], byte[]>>, T> reader) {
    return scan(from, to, false, reader);
  }

  <T> T scan(
      byte[] from,
      byte[] to,
      boolean reverse,
      Function<Iterator<KeyValue<byte[], byte[]>>, T> reader) {
    try (KeyValueIterator<byte[], byte[]> stored =
        reverse ? store.reverseRange(from, to) : store.range(from, to)) {
      var own = to == null ? writes.tailMap(from, true) : writes.subMap(from, true, to, true);
      return reader.apply(new Overlay(own, stored, reverse));
    }
  }

  /** Passes the writes to the store and its changelog. Must precede each commit. */
  public void flush() {
    if (writes.isEmpty()) {
      return;
    }
    List<KeyValue<byte[], byte[]>> batch = new ArrayList<>(writes.size());
    writes.forEach(
        (key, value) -> {
          batch.add(KeyValue.pair(key, value));
          if (value == null) {
            CACHE.remove(slot(key));
          } else {
            CACHE.replace(slot(key), value);
          }
        });
    store.putAll(batch);
    writes.clear();
    bufferedBytes = 0;
  }

  /** The first key in a range; null if there is none. */
  byte[] firstKey(byte[] from, byte[] to) {
    return scan(from, to, false, entries -> entries.hasNext() ? entries.next().key : null);
  }
}
