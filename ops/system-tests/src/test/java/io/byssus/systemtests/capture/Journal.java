package io.byssus.systemtests.capture;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What one writer has committed. Every row that it writes gets a number in its column {@code n},
 * which says in which transaction and is never used again. For one thread at a time.
 */
final class Journal {
  /** More than the changes of a transaction. */
  private static final long NUMBERS = 10_000;

  /** The state of every row that was there before the first transaction. */
  static final long FILLED = 1;

  /**
   * One change of a row.
   *
   * @param before the row's number before it; 0: it was not there
   * @param after its number after it; 0: it was deleted
   */
  record Change(long transaction, long before, long after) {}

  private final Map<Row, List<Change>> changes = new HashMap<>();
  private long total;

  /** The number that a change of a transaction writes. */
  static long number(long transaction, int change) {
    return transaction * NUMBERS + change + 1;
  }

  /** The transaction that wrote a number. */
  static long transaction(long number) {
    return number / NUMBERS;
  }

  /** Notes a row that is there from the beginning. */
  void filled(Row row) {
    changes.computeIfAbsent(row, any -> new ArrayList<>()).add(new Change(0, 0, FILLED));
  }

  /**
   * Notes a transaction that is committed.
   *
   * @param after the number of each row that it changed; 0: deleted
   */
  void committed(long transaction, Map<Row, Long> after) {
    after.forEach(
        (row, number) -> {
          var change = new Change(transaction, number(row), number);
          changes.computeIfAbsent(row, any -> new ArrayList<>()).add(change);
        });
    total += after.size();
  }

  /** The number that a row has now; 0: there is none. */
  long number(Row row) {
    List<Change> of = changes.get(row);
    return of == null ? 0 : of.get(of.size() - 1).after();
  }

  /** All changes of a row, in their order; null: it is none of this writer's. */
  List<Change> of(Row row) {
    return changes.get(row);
  }

  /** All rows that ever were. */
  Iterable<Row> rows() {
    return changes.keySet();
  }

  /** How many rows were changed, all in all. */
  long total() {
    return total;
  }
}
