package io.byssus.signals.state;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;

/** At most one timer for each key of a partition, stored as due time (8 bytes) and key. */
final class Timers {
  private static final byte[] NO_VALUE = {};
  private static final int MAX_BATCH = 500;

  private final KeyValueStore<byte[], byte[]> store;

  /** No timer is due earlier. Scans start here, behind the tombstones of those that have fired. */
  private long firstMs = Step.AT_ONCE;

  /** A timer. */
  @SuppressWarnings("ArrayRecordComponent") // Timers are never compared.
  record Timer(long dueMs, byte[] key) {
    static Timer read(byte[] stored) {
      byte[] key = Arrays.copyOfRange(stored, Long.BYTES, stored.length);
      return new Timer(ByteBuffer.wrap(stored).getLong(), key);
    }

    byte[] toBytes() {
      return ByteBuffer.allocate(Long.BYTES + key.length).putLong(dueMs).put(key).array();
    }
  }

  Timers(KeyValueStore<byte[], byte[]> store) {
    this.store = store;
    due(Long.MIN_VALUE);
  }

  /** A time at or before that of the first timer; {@link Step#NEVER} if there is none. */
  long firstMs() {
    return firstMs;
  }

  /** Moves a key's timer; either time may be {@link Step#NEVER}. */
  void move(byte[] key, long fromMs, long toMs) {
    if (fromMs != toMs && fromMs != Step.NEVER) {
      store.put(new Timer(fromMs, key).toBytes(), null);
    }
    if (fromMs != toMs && toMs != Step.NEVER) {
      store.put(new Timer(toMs, key).toBytes(), NO_VALUE);
      firstMs = Math.min(firstMs, toMs);
    }
  }

  /** The first timers that are due at a time. */
  List<Timer> due(long nowMs) {
    List<Timer> due = new ArrayList<>();
    byte[] from = new Timer(firstMs, Keys.FIRST).toBytes();
    firstMs = Step.NEVER;
    try (KeyValueIterator<byte[], byte[]> all = store.range(from, null)) {
      while (due.size() < MAX_BATCH && all.hasNext()) {
        Timer timer = Timer.read(all.next().key);
        firstMs = Math.min(firstMs, timer.dueMs());
        if (timer.dueMs() > nowMs) {
          break;
        }
        due.add(timer);
      }
    }
    return due;
  }
}
