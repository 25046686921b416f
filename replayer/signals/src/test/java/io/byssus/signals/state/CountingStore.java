package io.byssus.signals.state;

import io.byssus.engine.streams.Keys;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.StateStoreContext;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;

/** A store in memory that can be copied, and counts the entries that are read or written. */
final class CountingStore implements KeyValueStore<byte[], byte[]> {
  long operations;

  private final NavigableMap<byte[], byte[]> entries = new TreeMap<>(Keys.ORDER);

  CountingStore copy() {
    var copy = new CountingStore();
    copy.entries.putAll(entries);
    return copy;
  }

  @Override
  public byte[] get(byte[] key) {
    operations++;
    return entries.get(key);
  }

  @Override
  public void put(byte[] key, byte[] value) {
    operations++;
    entries.compute(key, (same, old) -> value);
  }

  @Override
  public KeyValueIterator<byte[], byte[]> range(byte[] from, byte[] to) {
    return iterator(
        to == null ? entries.tailMap(from, true) : entries.subMap(from, true, to, true));
  }

  @Override
  public KeyValueIterator<byte[], byte[]> reverseRange(byte[] from, byte[] to) {
    return iterator(entries.subMap(from, true, to, true).descendingMap());
  }

  @Override
  public KeyValueIterator<byte[], byte[]> all() {
    return iterator(entries);
  }

  private KeyValueIterator<byte[], byte[]> iterator(Map<byte[], byte[]> range) {
    operations++;
    Iterator<Map.Entry<byte[], byte[]>> rest = range.entrySet().iterator();
    return new KeyValueIterator<>() {
      private Map.Entry<byte[], byte[]> next = rest.hasNext() ? rest.next() : null;

      @Override
      public boolean hasNext() {
        return next != null;
      }

      @Override
      public byte[] peekNextKey() {
        return next.getKey();
      }

      @Override
      public KeyValue<byte[], byte[]> next() {
        operations++;
        var entry = KeyValue.pair(next.getKey(), next.getValue());
        next = rest.hasNext() ? rest.next() : null;
        return entry;
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public byte[] putIfAbsent(byte[] key, byte[] value) {
    return entries.putIfAbsent(key, value);
  }

  @Override
  public void putAll(List<KeyValue<byte[], byte[]>> all) {
    all.forEach(entry -> put(entry.key, entry.value));
  }

  @Override
  public byte[] delete(byte[] key) {
    return entries.remove(key);
  }

  @Override
  public long approximateNumEntries() {
    return entries.size();
  }

  @Override
  public String name() {
    return "counting";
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
