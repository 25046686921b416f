package io.byssus.systemtests.replace;

import io.byssus.client.ByssusClientException;
import io.byssus.client.Key;
import io.byssus.client.MultiGetResult;
import io.byssus.client.Namespace;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.StoredRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A numbered series of tables, and the check that a read returns exactly one of them. From one
 * table to the next, every value changes, a quarter of the keys is deleted, and the sort keys move.
 * Thread-safe.
 */
final class Generations {
  private static final int SAMPLED_ROWS = 120;

  private final int rows;
  private final Set<Integer> committed = ConcurrentHashMap.newKeySet();
  final Set<String> wrong = ConcurrentHashMap.newKeySet();
  final AtomicLong reads = new AtomicLong();
  final AtomicLong failedReads = new AtomicLong();

  Generations(int rows) {
    this.rows = rows;
  }

  List<Key> keys(int generation) {
    return keys(generation, rows);
  }

  private static List<Key> keys(int generation, int rows) {
    return IntStream.range(0, rows)
        .filter(row -> (row + generation) % 4 != 0)
        .mapToObj(row -> key(row, generation % 2))
        .toList();
  }

  private static Key key(int row, int variant) {
    return Key.of("p" + row / 3, row + "/" + variant);
  }

  static String value(int generation, Key key) {
    return generation + " " + key.sortKeyUtf8();
  }

  /** Lets readers see a table. Call it before the table's commit. */
  void commit(int generation) {
    committed.add(generation);
  }

  /** Reads a sample and all records, and returns the table that the second read has seen. */
  Optional<Integer> read(Namespace namespace) {
    try {
      MultiGetResult sample =
          namespace.multiGet(
              IntStream.range(0, 2 * SAMPLED_ROWS).mapToObj(i -> key(i / 2, i % 2)).toList());
      if (sample.failures().isEmpty()) {
        check("multi-get", sample.records().values(), SAMPLED_ROWS);
      }
      List<StoredRecord> all = new ArrayList<>();
      try (ScanAllCursor cursor = namespace.scanAll(ScanAll.defaults())) {
        cursor.forEach(all::add);
      }
      return Optional.of(check("export", all, rows));
    } catch (ByssusClientException e) {
      failedReads.incrementAndGet();
      return Optional.empty();
    }
  }

  private int check(String kind, Collection<StoredRecord> records, int rowsRead) {
    reads.incrementAndGet();
    int generation =
        records.stream()
            .findAny()
            .map(record -> Integer.parseInt(record.valueUtf8().split(" ", 2)[0]))
            .orElse(-1);
    List<Key> expected = keys(generation, rowsRead);
    Set<Key> found =
        records.stream()
            .filter(record -> record.valueUtf8().equals(value(generation, record.key())))
            .map(StoredRecord::key)
            .collect(Collectors.toSet());
    if (!committed.contains(generation)
        || records.size() != expected.size()
        || !found.containsAll(expected)) {
      wrong.add(
          "%s returned %d records, %d of them from table %d, which has %d there"
              .formatted(kind, records.size(), found.size(), generation, expected.size()));
    }
    return generation;
  }
}
