package io.byssus.engine.streams;

import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.state.KeyValueStore;

/** The entries of one partition's state store, in the order of their keys. */
public interface SortedStore {
  /** Returns the value, which the caller must not change, or null. */
  byte[] get(byte[] key);

  /** Writes an entry, or deletes it if {@code value} is null. */
  void put(byte[] key, byte[] value);

  /**
   * Reads from {@code from} to {@code to}, both included; null means no end. The reader must not
   * write.
   */
  <T> T scan(byte[] from, byte[] to, Function<Iterator<KeyValue<byte[], byte[]>>, T> reader);

  /** Returns the first entries of a {@link #scan}. */
  default List<KeyValue<byte[], byte[]>> page(byte[] from, byte[] to, int limit) {
    return scan(from, to, entries -> Lists.newArrayList(Iterators.limit(entries, limit)));
  }

  /** Passes each operation to a store at once. */
  static SortedStore unbuffered(KeyValueStore<byte[], byte[]> store) {
    return new SortedStore() {
      @Override
      public byte[] get(byte[] key) {
        return store.get(key);
      }

      @Override
      public void put(byte[] key, byte[] value) {
        store.put(key, value);
      }

      @Override
      public <T> T scan(
          byte[] from, byte[] to, Function<Iterator<KeyValue<byte[], byte[]>>, T> reader) {
        try (var entries = store.range(from, to)) {
          return reader.apply(entries);
        }
      }
    };
  }
}
