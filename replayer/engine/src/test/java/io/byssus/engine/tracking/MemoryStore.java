package io.byssus.engine.tracking;

import io.byssus.engine.streams.Keys;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.StateStoreContext;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;

/** A state store that can be copied, as a commit does. Its iterators are snapshots. */
final class MemoryStore implements KeyValueStore<byte[], byte[]> {
  private final NavigableMap<byte[], byte[]> entries = new TreeMap<>(Keys.ORDER);

  MemoryStore copy() {
    var copy = new MemoryStore();
    copy.entries.putAll(entries);
    return copy;
  }

  @Override
  public byte[] get(byte[] key) {
    return entries.get(key);
  }

  @Override
  public void put(byte[] key, byte[] value) {
    entries.compute(key, (same, old) -> value);
  }

  @Override
  public byte[] putIfAbsent(byte[] key, byte[] value) {
    return entries.putIfAbsent(key, value);
  }

  @Override
  public void putAll(List<KeyValue<byte[], byte[]>> added) {
    added.forEach(entry -> put(entry.key, entry.value));
  }

  @Override
  public byte[] delete(byte[] key) {
    return entries.remove(key);
  }

  @Override
  public KeyValueIterator<byte[], byte[]> range(byte[] from, byte[] to) {
    var range = to == null ? entries.tailMap(from, true) : entries.subMap(from, true, to, true);
    NavigableMap<byte[], byte[]> left = new TreeMap<>(range);
    return new KeyValueIterator<>() {
      @Override
      public boolean hasNext() {
        return !left.isEmpty();
      }

      @Override
      public KeyValue<byte[], byte[]> next() {
        var first = left.pollFirstEntry();
        return KeyValue.pair(first.getKey(), first.getValue());
      }

      @Override
      public byte[] peekNextKey() {
        return left.firstKey();
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public KeyValueIterator<byte[], byte[]> all() {
    return range(Keys.FIRST, null);
  }

  @Override
  public long approximateNumEntries() {
    return entries.size();
  }

  @Override
  public String name() {
    return TrackerStep.STORE;
  }

  @Override
  public void init(StateStoreContext context, StateStore root) {}

  @Override
  public void close() {}

  @Override
  public boolean persistent() {
    return false;
  }

  @Override
  public boolean isOpen() {
    return true;
  }
}
