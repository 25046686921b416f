package io.byssus.views.pipeline;

import com.google.protobuf.ByteString;
import io.byssus.engine.feed.LongKeys;
import io.byssus.keys.RowKey;
import io.byssus.model.ErrorValue;
import io.byssus.views.pipeline.DocumentBuilder.RowLoader;
import io.byssus.views.pipeline.RowFilter.Verdict;
import io.byssus.views.pipeline.RowStore.Referring;
import io.byssus.views.pipeline.RowStore.StoredRow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reads root rows with all that is joined to them, one level of joins after the other. What is
 * joined stands in the row above under the join's name. If it is unknown which rows a join has, an
 * {@link ErrorValue} is there instead.
 */
final class JoinedRows {
  /** Of all lists together, in one call. */
  private static final int MOST_REFERENCES = 100_000;

  private static final int MAX_PAGE = 10_000;

  private final ViewPlan plan;
  private final RowStore store;
  private final long mostBytes;
  private final RowReader reader;
  private final Optional<RowLoader> loader;
  private long readBytes;

  /** A row counts here each time that it stands in a document. */
  private long usedBytes;

  /** What was read of all that is joined. */
  private final Map<RowId, StoredRow> stored = new HashMap<>();

  /** Rows that stand where nothing is joined to them, so that all places may share them. */
  private final Map<RowId, Map<String, Object>> shared = new HashMap<>();

  /** Parsed rows with weights, which joins need and documents must not show. */
  private final List<Map<String, Object>> weighted = new ArrayList<>();

  private final Map<Integer, Boolean> hasWeights = new HashMap<>();

  /**
   * The root rows on which {@code where} or {@code having} has failed, or whose key is too long.
   */
  private final Map<RowKey, ErrorValue> failed = new HashMap<>();

  /** A row in the tree. */
  private record Place(JoinNode node, RowId id, Map<String, Object> row) {
    void put(JoinNode joined, Object value) {
      row.put(joined.join().name(), value);
    }
  }

  /** A row that the row above refers to by its key, and that is yet to be read. */
  private record OpenRow(JoinNode node, Place above, RowId target) {}

  /**
   * A list that is being filled.
   *
   * @param above the row whose list it is
   * @param target what its rows refer to: the row above, or a joined value
   * @param after the last reference that was read
   * @param page how many references to ask for; grows where a filter leaves rows out
   */
  private record OpenList(
      JoinNode node, Place above, RowId target, List<Object> items, String after, int page) {
    static OpenList of(JoinNode node, Place above, RowId target) {
      return new OpenList(
          node, above, target, new ArrayList<>(), "", Math.min(MAX_PAGE, node.limit()));
    }
  }

  /**
   * @param mostBytes more are not read
   */
  JoinedRows(
      ViewPlan plan, RowStore store, RowReader reader, Optional<RowLoader> loader, long mostBytes) {
    this.loader = loader;
    this.reader = reader;
    this.plan = plan;
    this.store = store;
    this.mostBytes = mostBytes;
  }

  /** Root rows that exist and count, by their keys; empty: they are too large together. */
  Optional<Map<RowKey, Map<String, Object>>> read(List<RowKey> ids) {
    Map<RowKey, Map<String, Object>> roots = new LinkedHashMap<>();
    JoinNode root = plan.root();
    List<RowId> wanted = ids.stream().map(id -> new RowId(root.table(), id)).toList();
    read(wanted);
    List<Place> level = new ArrayList<>();
    for (RowId id : bytes() > mostBytes ? List.<RowId>of() : wanted) {
      Map<String, Object> row = row(id);
      if (row != null && passes(root.test(row), error -> failed.put(id.key(), error))) {
        if (LongKeys.isStandIn(id.key())) {
          failed.put(id.key(), LongKeys.ERROR);
        } else {
          roots.put(id.key(), row);
          level.add(new Place(root, id, row));
        }
      }
    }
    while (!level.isEmpty() && bytes() <= mostBytes) {
      if (loader.isPresent()) {
        load(level, loader.get());
      }
      level = join(level);
    }
    weighted.forEach(row -> row.keySet().removeIf(Comparison::isWeightField));
    if (bytes() > mostBytes) {
      return Optional.empty();
    }
    roots
        .entrySet()
        .removeIf(
            one -> !passes(plan.keeps(one.getValue()), error -> failed.put(one.getKey(), error)));
    return Optional.of(roots);
  }

  /** Why it is unknown whether a root row that {@link #read} has omitted has a document. */
  Optional<ErrorValue> error(RowKey root) {
    return Optional.ofNullable(failed.get(root));
  }

  private static boolean passes(Verdict verdict, Consumer<ErrorValue> failed) {
    verdict.error().ifPresent(failed);
    return verdict.passes();
  }

  /** How much was read. */
  long bytes() {
    return Math.max(readBytes, usedBytes);
  }

  private Map<String, Object> row(RowId id) {
    Map<String, Object> row =
        Optional.ofNullable(stored.get(id))
            .flatMap(found -> found.row().row())
            .map(json -> plan.read(id.table(), json))
            .orElse(null);
    if (row != null
        && hasWeights.computeIfAbsent(id.table(), table -> !plan.weighted(table).isEmpty())) {
      weighted.add(row);
    }
    return row;
  }

  private void load(List<Place> level, RowLoader source) {
    Map<JoinNode, List<ByteString>> parents = new LinkedHashMap<>();
    for (Place place : level) {
      parents
          .computeIfAbsent(place.node, node -> new ArrayList<>())
          .add(stored.get(place.id).json().orElseThrow());
    }
    parents.forEach((above, rows) -> above.joins().forEach(node -> source.load(node.join(), rows)));
  }

  /** Joins rows to those of a level; returns those that have joins themselves. */
  private List<Place> join(List<Place> level) {
    List<Place> next = new ArrayList<>();
    List<OpenRow> ones = new ArrayList<>();
    List<OpenList> lists = new ArrayList<>();
    for (Place above : level) {
      List<Object> initial = new ArrayList<>();
      for (JoinNode node : above.node.joins()) {
        Object value = node.join().many() ? List.of() : node.missing();
        if (node.isMany() && LongKeys.isStandIn(above.id.key())) {
          value = LongKeys.ERROR.toMap();
        } else if (node.isMany()) {
          lists.add(OpenList.of(node, above, above.id));
        } else {
          Link link = node.link();
          Optional<RowId> target = link.target(above.row).map(key -> new RowId(link.to(), key));
          if (target.isEmpty()) {
            value = link.keyError(above.row).<Object>map(ErrorValue::toMap).orElse(value);
          } else if (node.isValue()) {
            lists.add(OpenList.of(node.joins().get(0), above, target.get()));
          } else {
            ones.add(new OpenRow(node, above, target.get()));
          }
        }
        initial.add(value);
      }
      // Only now: a join may have the name of a referenced column. The fields are in the order
      // of the definition.
      for (int i = 0; i < initial.size(); i++) {
        above.put(above.node.joins().get(i), initial.get(i));
      }
    }
    joinOnes(ones, next);
    List<OpenList> open = lists;
    while (!open.isEmpty() && bytes() <= mostBytes) {
      open = fill(open, next);
    }
    return next;
  }

  private void joinOnes(List<OpenRow> ones, List<Place> next) {
    read(ones.stream().map(OpenRow::target).distinct().toList());
    for (OpenRow one : ones) {
      Consumer<ErrorValue> fails = error -> one.above.put(one.node, error.toMap());
      Map<String, Object> row = joined(one.node, one.target, Optional.empty(), next, fails);
      if (row != null) {
        one.above.put(one.node, row);
      }
    }
  }

  private void read(Collection<RowId> wanted) {
    readBytes +=
        reader.read(
            wanted.stream().filter(id -> !stored.containsKey(id)).toList(),
            mostBytes - readBytes,
            stored);
  }

  /**
   * A row for one place; null where there is none, or it does not count.
   *
   * @param expected what the row must refer to: a reference to the row above may be of an earlier
   *     state of it; empty: the row above refers to this one
   * @param fails receives the reason if it is unknown whether or where the row counts
   */
  private Map<String, Object> joined(
      JoinNode node,
      RowId id,
      Optional<Reference> expected,
      List<Place> next,
      Consumer<ErrorValue> fails) {
    if (bytes() > mostBytes) {
      return null;
    }
    boolean hasJoins = !node.joins().isEmpty();
    Map<String, Object> row = hasJoins ? null : shared.get(id);
    if (row == null) {
      row = row(id);
      if (row == null) {
        return null;
      }
      if (!hasJoins) {
        shared.put(id, row);
      }
    }
    if ((expected.isPresent() && !node.link().references(row).contains(expected.get()))
        || !passes(node.test(row), fails)) {
      return null;
    }
    Optional<ErrorValue> unordered = node.link().orderError(row);
    if (unordered.isPresent()) {
      fails.accept(unordered.get());
      return null;
    }
    usedBytes += RowReader.bytes(stored.get(id));
    if (hasJoins) {
      next.add(new Place(node, id, row));
    }
    return row;
  }

  /** Reads on in lists; returns those that are neither full nor at their end. */
  private List<OpenList> fill(List<OpenList> lists, List<Place> next) {
    int share = Math.max(1, MOST_REFERENCES / lists.size());
    List<List<String>> found =
        store.referring(
            lists.stream()
                .map(
                    list ->
                        new Referring(
                            list.target,
                            list.node.link(),
                            list.after,
                            list.node.join().descending(),
                            Math.min(share, list.page)))
                .toList());
    Set<RowId> wanted = new LinkedHashSet<>();
    for (int i = 0; i < lists.size(); i++) {
      JoinNode node = lists.get(i).node;
      found.get(i).forEach(text -> wanted.add(new RowId(node.table(), node.link().key(text))));
    }
    read(wanted);
    List<OpenList> open = new ArrayList<>();
    for (int i = 0; i < lists.size(); i++) {
      OpenList list = lists.get(i);
      List<String> referring = found.get(i);
      int asked = Math.min(share, list.page);
      List<ErrorValue> errors = new ArrayList<>();
      for (int n = 0; n < referring.size() && left(list) > 0 && errors.isEmpty(); n++) {
        add(list, referring.get(n), next, errors::add);
      }
      if (!errors.isEmpty()) {
        list.above.put(list.node, errors.getFirst().toMap());
        continue;
      }
      if (!list.items.isEmpty()) {
        list.above.put(list.node, list.node.join().many() ? list.items : list.items.get(0));
      }
      if (left(list) > 0 && referring.size() == asked) {
        open.add(
            new OpenList(
                list.node,
                list.above,
                list.target,
                list.items,
                referring.get(referring.size() - 1),
                Math.min(MAX_PAGE, 4 * asked)));
      }
    }
    return open;
  }

  private static int left(OpenList list) {
    return list.node.limit() - list.items.size();
  }

  private void add(OpenList list, String text, List<Place> next, Consumer<ErrorValue> fails) {
    Link link = list.node.link();
    RowId id = new RowId(list.node.table(), link.key(text));
    var expected = new Reference(link, link.order(text), list.target.key());
    Map<String, Object> row = joined(list.node, id, Optional.of(expected), next, fails);
    if (row != null) {
      list.items.add(row);
    }
  }
}
