package io.byssus.cli.definitions;

import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.StoredRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * How the values of two namespaces differ, record by record. What is written meanwhile may count as
 * a difference.
 */
final class NamespaceComparison {
  private static final int BATCH = 100;
  private static final int MOST_SAMPLES = 5;

  private long same;
  private final Difference different = new Difference();
  private final Difference onlyBefore = new Difference();
  private final Difference onlyAfter = new Difference();

  /** The records of one of the two. */
  interface Side {
    /** Gives every record to the taker. */
    void all(BiConsumer<Key, byte[]> taker);

    /** The values of those keys that are there. */
    Map<Key, byte[]> values(Collection<Key> keys);
  }

  /** Records that differ in one way: how many, and the first of them. */
  static final class Difference {
    private final List<Key> samples = new ArrayList<>();
    private long count;

    private void add(Key key) {
      count++;
      if (samples.size() < MOST_SAMPLES) {
        samples.add(key);
      }
    }

    long count() {
      return count;
    }

    /** The keys of the first few. */
    List<Key> samples() {
      return samples;
    }
  }

  private NamespaceComparison() {}

  /** Compares all records. */
  static NamespaceComparison of(Side before, Side after) {
    NamespaceComparison result = new NamespaceComparison();
    inBatches(
        before,
        batch -> {
          Map<Key, byte[]> values = after.values(batch.keySet());
          batch.forEach((key, value) -> result.compare(key, value, values.get(key)));
        });
    inBatches(
        after,
        batch -> {
          Map<Key, byte[]> values = before.values(batch.keySet());
          batch.keySet().stream()
              .filter(key -> !values.containsKey(key))
              .forEach(result.onlyAfter::add);
        });
    return result;
  }

  /** The records of a namespace of the cluster. */
  static Side of(Namespace namespace) {
    return new Side() {
      @Override
      public void all(BiConsumer<Key, byte[]> taker) {
        try (ScanAllCursor cursor = namespace.scanAll(ScanAll.defaults())) {
          while (cursor.hasNext()) {
            StoredRecord record = cursor.next();
            taker.accept(record.key(), record.value());
          }
        }
      }

      @Override
      public Map<Key, byte[]> values(Collection<Key> keys) {
        Map<Key, byte[]> values = new HashMap<>();
        namespace
            .multiGet(keys)
            .records()
            .forEach((key, record) -> values.put(key, record.value()));
        return values;
      }
    };
  }

  private static void inBatches(Side side, Consumer<Map<Key, byte[]>> taker) {
    Map<Key, byte[]> batch = new LinkedHashMap<>();
    side.all(
        (key, value) -> {
          batch.put(key, value);
          if (batch.size() == BATCH) {
            taker.accept(batch);
            batch.clear();
          }
        });
    if (!batch.isEmpty()) {
      taker.accept(batch);
    }
  }

  private void compare(Key key, byte[] before, byte[] after) {
    if (after == null) {
      onlyBefore.add(key);
    } else if (Arrays.equals(before, after)) {
      same++;
    } else {
      different.add(key);
    }
  }

  /** How many records are equal. */
  long same() {
    return same;
  }

  /** Records that both have, with other values. */
  Difference different() {
    return different;
  }

  /** Records that only the first has. */
  Difference onlyBefore() {
    return onlyBefore;
  }

  /** Records that only the second has. */
  Difference onlyAfter() {
    return onlyAfter;
  }
}
