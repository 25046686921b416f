package io.byssus.signals.topology;

import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.state.KeyValueBytesStoreSupplier;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;
import org.apache.kafka.streams.state.internals.RocksDBStore;

/**
 * Supplies a RocksDB store that is never opened again. Kafka's test driver commits after each
 * record, and an ordinary store would write to disk each time.
 */
record TrialStores(String name) implements KeyValueBytesStoreSupplier {
  /** Timers are small and rarely scanned, so they are not worth opening a database. */
  static KeyValueBytesStoreSupplier of(String name) {
    return name.endsWith(UserStep.TIMERS)
        ? Stores.inMemoryKeyValueStore(name)
        : new TrialStores(name);
  }

  @Override
  public KeyValueStore<Bytes, byte[]> get() {
    return new RocksDBStore(name, metricsScope()) {
      @Override
      public synchronized void commit(Map<TopicPartition, Long> offsets) {}

      @Override
      public boolean persistent() {
        return false;
      }
    };
  }

  @Override
  public String metricsScope() {
    return "rocksdb";
  }
}
