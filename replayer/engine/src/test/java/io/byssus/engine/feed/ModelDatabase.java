package io.byssus.engine.feed;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** The source: two tables, changed by transactions, and the binlog, whose beginning may go. */
final class ModelDatabase {
  static final int TABLES = 2;

  /** Primary keys are 1 to KEYS, so that rows are often deleted and inserted again. */
  static final int KEYS = 4;

  /**
   * A row as a transaction left it. No two revisions are equal; 0: deleted. Key 0: the whole table
   * was truncated.
   */
  record Change(int position, int table, int key, int revision) {
    @Override
    public String toString() {
      return (table == 0 ? "a" : "b") + key + (revision == 0 ? " deleted" : "=r" + revision);
    }
  }

  private final RandomGenerator random;
  private final List<TreeMap<Integer, Integer>> tables = new ArrayList<>();
  private final List<List<Change>> binlog = new ArrayList<>();

  /** Every state that each row ever had, for the checks. */
  private final List<List<List<Change>>> history = new ArrayList<>();

  private int revisions;

  /** Transactions up to this position are no longer in the binlog. */
  int purged;

  ModelDatabase(RandomGenerator random) {
    this.random = random;
    for (int t = 0; t < TABLES; t++) {
      tables.add(new TreeMap<>());
      history.add(new ArrayList<>());
      for (int key = 0; key <= KEYS; key++) {
        history.get(t).add(new ArrayList<>(List.of(new Change(0, t, key, 0))));
      }
    }
  }

  /** The position of the last transaction. */
  int end() {
    return binlog.size();
  }

  /** Commits a transaction over one to three rows. */
  List<Change> transaction() {
    List<Change> changes = new ArrayList<>();
    int position = end() + 1;
    if (random.nextInt(20) == 0) {
      truncate(changes, position, random.nextInt(TABLES));
    }
    for (int n = 1 + random.nextInt(3); n > 0; n--) {
      int table = random.nextInt(TABLES);
      int key = 1 + random.nextInt(KEYS);
      int what = random.nextInt(10);
      if (row(table, key) == 0 || what >= 5) {
        put(changes, position, table, key, ++revisions);
      } else {
        put(changes, position, table, key, 0);
        int to = 1 + random.nextInt(KEYS);
        if (what == 0 && row(table, to) == 0) {
          // A changed primary key: a delete and an insert.
          put(changes, position, table, to, ++revisions);
        }
      }
    }
    binlog.add(changes);
    return changes;
  }

  private void truncate(List<Change> changes, int position, int table) {
    for (int key : tables.get(table).keySet()) {
      history.get(table).get(key).add(new Change(position, table, key, 0));
    }
    tables.get(table).clear();
    changes.add(new Change(position, table, 0, 0));
  }

  private void put(List<Change> changes, int position, int table, int key, int revision) {
    Change change = new Change(position, table, key, revision);
    if (revision == 0) {
      tables.get(table).remove(key);
    } else {
      tables.get(table).put(key, revision);
    }
    changes.add(change);
    history.get(table).get(key).add(change);
  }

  int row(int table, int key) {
    return tables.get(table).getOrDefault(key, 0);
  }

  /** Rows in the order of their keys, from after a key on. */
  SortedMap<Integer, Integer> rows(int table, int after, int limit) {
    SortedMap<Integer, Integer> rows = new TreeMap<>();
    for (var row : tables.get(table).tailMap(after, false).entrySet()) {
      if (rows.size() < limit) {
        rows.put(row.getKey(), row.getValue());
      }
    }
    return rows;
  }

  List<Change> changes(int position) {
    return binlog.get(position - 1);
  }

  List<Change> history(int table, int key) {
    return history.get(table).get(key);
  }
}
