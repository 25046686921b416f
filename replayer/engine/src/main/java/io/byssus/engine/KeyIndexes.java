package io.byssus.engine;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Maps from keys to numbers that use bounded memory. The keys that exceed an index's limit go to a
 * store on local disk, which all indexes share and the last one deletes. Not thread-safe.
 */
public final class KeyIndexes {
  private static final int BYTES_PER_KEY = 128;

  private final int maxKeys;
  private TemporaryStore store;
  private int users;
  private long nextId;

  /**
   * Uses no disk yet.
   *
   * @param maxKeys the number of keys that each index holds in memory; a key counts once more for
   *     each 128 bytes
   */
  public KeyIndexes(int maxKeys) {
    this.maxKeys = maxKeys;
  }

  /** Returns a new, empty index. */
  public Index open() {
    return new Index();
  }

  /** Deletes the store. The open indexes must not be used afterwards. */
  public void clear() {
    users = 0;
    if (store != null) {
      store.close();
      store = null;
    }
  }

  /** One map. Its methods throw {@link UncheckedIOException} if the disk fails. */
  public final class Index {
    private final byte[] prefix = Longs.toByteArray(nextId++);
    private final Map<ByteString, Long> memory = new HashMap<>();
    private int memoryKeys;
    private boolean spilled;

    /** Returns the value of a key; empty if it has none. */
    public Optional<Long> get(ByteString key) {
      Long value = memory.get(key);
      if (value != null || !spilled) {
        return Optional.ofNullable(value);
      }
      try {
        return store.get(Bytes.concat(prefix, key.toByteArray())).map(Longs::fromByteArray);
      } catch (IOException e) {
        throw failed(e);
      }
    }

    /** Sets the value of a key. */
    public void put(ByteString key, long value) {
      if (memoryKeys < maxKeys || memory.containsKey(key)) {
        memoryKeys += memory.put(key, value) == null ? 1 + key.size() / BYTES_PER_KEY : 0;
        return;
      }
      try {
        store = store == null ? TemporaryStore.open() : store;
        users += spilled ? 0 : 1;
        spilled = true;
        store.put(Bytes.concat(prefix, key.toByteArray()), Longs.toByteArray(value));
      } catch (IOException e) {
        throw failed(e);
      }
    }

    /** Releases the store. The index must not be used afterwards. */
    public void close() {
      if (spilled && --users == 0) {
        clear();
      }
      spilled = false;
    }
  }

  private static UncheckedIOException failed(IOException cause) {
    return new UncheckedIOException(
        "failed to index keys in the temporary directory; check its free space: "
            + cause.getMessage(),
        cause);
  }
}
