package io.byssus.views.pipeline;

import com.google.protobuf.ByteString;
import com.google.protobuf.NullValue;
import io.byssus.expressions.JsonValues;
import io.byssus.views.spec.ViewJoin;
import io.byssus.views.spec.ViewSpec;
import io.byssus.views.spec.ViewTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/** Tables with few rows that refer to each other, changed by random transactions. */
final class ModelDatabase {
  /** Primary keys are 1 to KEYS, so that rows meet often. */
  static final int KEYS = 3;

  private final RandomGenerator random;
  private final Map<ViewTable, TreeMap<Long, Map<String, Object>>> tables = new HashMap<>();
  private long revisions;

  /** A row as a transaction left it; empty: deleted. */
  record Change(ViewTable table, long key, Optional<ByteString> row) {
    @Override
    public String toString() {
      return table.name().table() + key + " " + row.map(ByteString::toStringUtf8).orElse("deleted");
    }
  }

  ModelDatabase(RandomGenerator random) {
    this.random = random;
  }

  private NavigableMap<Long, Map<String, Object>> rows(ViewTable table) {
    return tables.computeIfAbsent(table, none -> new TreeMap<>());
  }

  /** Commits changes of one to three rows. */
  List<Change> transaction(List<ViewTable> of) {
    List<Change> changes = new ArrayList<>();
    for (int n = 1 + random.nextInt(3); n > 0; n--) {
      ViewTable table = of.get(random.nextInt(of.size()));
      long key = 1L + random.nextInt(KEYS);
      Map<String, Object> row = rows(table).get(key);
      int what = random.nextInt(10);
      if (row == null) {
        put(changes, table, key, columns());
      } else if (what < 2) {
        delete(changes, table, key);
      } else if (what < 3) {
        // A changed primary key: the log has a deletion and an insert.
        long to = 1L + random.nextInt(KEYS);
        if (!rows(table).containsKey(to)) {
          delete(changes, table, key);
          put(changes, table, to, row);
        }
      } else {
        Map<String, Object> changed = columns();
        if (what < 6) {
          changed.put("a", row.get("a"));
          changed.put("b", row.get("b"));
        }
        put(changes, table, key, changed);
      }
    }
    return changes;
  }

  /** The revisions of the rows that have been replaced or deleted. */
  Set<Long> outdated() {
    Set<Long> all = new HashSet<>(LongStream.rangeClosed(1, revisions).boxed().toList());
    tables
        .values()
        .forEach(rows -> rows.values().forEach(row -> all.remove((Long) row.get("revision"))));
    return all;
  }

  /** A row that a snapshot reads once more, if there is one. */
  Optional<Change> readAgain(ViewTable table) {
    long key = 1L + random.nextInt(KEYS);
    return Optional.ofNullable(rows(table).get(key)).map(row -> change(table, key, row));
  }

  private Map<String, Object> columns() {
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("a", reference());
    row.put("b", reference());
    row.put("place", (long) random.nextInt(3));
    row.put("published", random.nextInt(4) > 0 ? 1L : 0L);
    return row;
  }

  private Object reference() {
    int key = random.nextInt(KEYS + 1);
    return key == 0 ? NullValue.NULL_VALUE : (Object) (long) key;
  }

  private void put(List<Change> changes, ViewTable table, long key, Map<String, Object> columns) {
    Map<String, Object> row = new LinkedHashMap<>(columns);
    row.put("id", key);
    row.put("revision", ++revisions);
    rows(table).put(key, row);
    changes.add(change(table, key, row));
  }

  private static Change change(ViewTable table, long key, Map<String, Object> row) {
    return new Change(table, key, Optional.of(ByteString.copyFrom(JsonValues.write(row))));
  }

  private void delete(List<Change> changes, ViewTable table, long key) {
    rows(table).remove(key);
    changes.add(new Change(table, key, Optional.empty()));
  }

  /** The document that a view must have for a key; empty: none. */
  Optional<Map<String, Object>> document(ViewSpec view, long key) {
    return Optional.ofNullable(rows(view.root()).get(key))
        .filter(row -> view.where().equals("true") || row.get("published").equals(1L))
        .map(row -> joined(row, view.joins()));
  }

  private static boolean equal(Object left, Object right) {
    return left instanceof Long && left.equals(right);
  }

  private Map<String, Object> joined(Map<String, Object> row, List<ViewJoin> joins) {
    Map<String, Object> whole = new HashMap<>(row);
    for (ViewJoin join : joins) {
      String column = join.by().get(0);
      String key = join.references().isEmpty() ? "id" : join.references().get(0);
      if (join.many()) {
        Comparator<Map<String, Object>> order =
            Comparator.comparing(
                child -> join.orderBy().map(by -> (Long) child.get(by)).orElse(0L));
        order = order.thenComparing(child -> (Long) child.get("id"));
        whole.put(
            join.name(),
            rows(join.table()).values().stream()
                .filter(child -> equal(child.get(column), row.get(key)))
                .sorted(join.descending() ? order.reversed() : order)
                .limit(join.limit())
                .map(child -> joined(child, join.joins()))
                .toList());
      } else {
        Map<String, Object> other =
            rows(join.table()).values().stream()
                .filter(each -> equal(row.get(column), each.get(key)))
                .findFirst()
                .orElse(null);
        whole.put(join.name(), other == null ? NullValue.NULL_VALUE : joined(other, join.joins()));
      }
    }
    return whole;
  }
}
