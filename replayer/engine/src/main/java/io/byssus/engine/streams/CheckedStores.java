package io.byssus.engine.streams;

import io.byssus.runtime.LibraryField;
import java.util.NoSuchElementException;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.errors.ProcessorStateException;
import org.apache.kafka.streams.state.KeyValueBytesStoreSupplier;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.internals.RocksDBStore;
import org.rocksdb.Holder;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Supplies the RocksDB store of Kafka Streams, with scans that fail on an unreadable block. Streams
 * does not check the status of RocksDB's iterator, so its own scans end there as if they were
 * complete. Its lookups of absent keys are also cheaper. Use this instead of {@code
 * Stores.persistentKeyValueStore}.
 */
public record CheckedStores(String name) implements KeyValueBytesStoreSupplier {
  private static final LibraryField ROCKS_ITERATOR =
      LibraryField.of(RocksDBStore.class.getPackageName() + ".RocksDbIterator", "iter");

  private static final LibraryField DATABASE = new LibraryField(RocksDBStore.class, "db");

  @Override
  public KeyValueStore<Bytes, byte[]> get() {
    return new RocksDBStore(name, metricsScope()) {
      // Asks the filters first, because RocksDB's own miss throws and catches a C++ exception.
      @Override
      public synchronized byte[] get(Bytes key) {
        var found = new Holder<byte[]>();
        if (isOpen()
            && DATABASE.get(this).orElse(null) instanceof RocksDB db
            && !db.keyMayExist(key.get(), found)) {
          return null;
        }
        // RocksDB also reports an empty value if it would have to read a block.
        byte[] value = found.getValue();
        return value == null || value.length == 0 ? super.get(key) : value;
      }

      @Override
      public synchronized KeyValueIterator<Bytes, byte[]> range(Bytes from, Bytes to) {
        return new Scan(super.range(from, to));
      }

      @Override
      public synchronized KeyValueIterator<Bytes, byte[]> reverseRange(Bytes from, Bytes to) {
        return new Scan(super.reverseRange(from, to));
      }

      @Override
      public synchronized KeyValueIterator<Bytes, byte[]> all() {
        return new Scan(super.all());
      }

      @Override
      public KeyValueIterator<Bytes, byte[]> reverseAll() {
        return new Scan(super.reverseAll());
      }

      @Override
      public <S extends Serializer<P>, P> KeyValueIterator<Bytes, byte[]> prefixScan(
          P prefix, S serializer) {
        return new Scan(super.prefixScan(prefix, serializer));
      }
    };
  }

  @Override
  public String metricsScope() {
    return "rocksdb";
  }

  private record Scan(KeyValueIterator<Bytes, byte[]> entries)
      implements KeyValueIterator<Bytes, byte[]> {
    @Override
    public boolean hasNext() {
      if (entries.hasNext()) {
        return true;
      }
      try {
        // A range whose ends are in the wrong order has an empty iterator of another class.
        if (ROCKS_ITERATOR.isIn(entries)) {
          ((RocksIterator) ROCKS_ITERATOR.get(entries).orElseThrow()).status();
        }
        return false;
      } catch (RocksDBException e) {
        throw new ProcessorStateException("Failed to scan a state store", e);
      }
    }

    @Override
    public KeyValue<Bytes, byte[]> next() {
      return requireNext().next();
    }

    @Override
    public Bytes peekNextKey() {
      return requireNext().peekNextKey();
    }

    private KeyValueIterator<Bytes, byte[]> requireNext() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      return entries;
    }

    @Override
    public void close() {
      entries.close();
    }
  }
}
