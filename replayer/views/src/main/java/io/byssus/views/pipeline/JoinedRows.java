package io.byssus.views.pipeline;

import com.google.protobuf.ByteString;
import io.byssus.tables.RowKey;
import io.byssus.views.pipeline.DocumentBuilder.RowLoader;
import io.byssus.views.pipeline.RowStore.Referring;
import io.byssus.views.pipeline.RowStore.StoredRow;
import io.byssus.views.spec.ViewJoin;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads root rows with all that is joined to them, one level of joins after the other. What is
 * joined stands in the row above under the join's name.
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

  /** A row in the tree. */
  private record Place(JoinNode node, RowId id, Map<String, Object> row) {}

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
      if (row != null && root.holds(row)) {
        roots.put(id.key(), row);
        level.add(new Place(root, id, row));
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
    roots.values().removeIf(row -> !plan.keeps(row));
    return Optional.of(roots);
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
    Map<JoinNode, List<Place>> ones = new LinkedHashMap<>();
    List<OpenList> lists = new ArrayList<>();
    for (Place above : level) {
      for (JoinNode node : above.node.joins()) {
        if (node.isValue()) {
          target(node, above)
              .ifPresent(value -> lists.add(OpenList.of(node.joins().get(0), above, value)));
        } else if (node.isMany()) {
          lists.add(OpenList.of(node, above, above.id));
        } else {
          ones.computeIfAbsent(node, none -> new ArrayList<>()).add(above);
        }
      }
      // Only now: a join may have the name of a referenced column. The fields are in the order
      // of the definition.
      for (JoinNode node : above.node.joins()) {
        above.row.put(node.join().name(), node.join().many() ? List.of() : node.missing());
      }
    }
    joinOnes(ones, next);
    List<OpenList> open = lists;
    while (!open.isEmpty() && bytes() <= mostBytes) {
      open = fill(open, next);
    }
    return next;
  }

  private void joinOnes(Map<JoinNode, List<Place>> ones, List<Place> next) {
    Set<RowId> wanted = new LinkedHashSet<>();
    ones.forEach(
        (node, places) -> places.forEach(above -> target(node, above).ifPresent(wanted::add)));
    read(wanted);
    ones.forEach(
        (node, places) -> {
          for (Place above : places) {
            Map<String, Object> row =
                target(node, above)
                    .map(id -> joined(node, id, Optional.empty(), next))
                    .orElse(null);
            above.row.put(node.join().name(), row == null ? node.missing() : row);
          }
        });
  }

  private static Optional<RowId> target(JoinNode node, Place above) {
    return node.link().reference(above.row).map(Reference::row);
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
   */
  private Map<String, Object> joined(
      JoinNode node, RowId id, Optional<Reference> expected, List<Place> next) {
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
    if ((expected.isPresent() && !node.link().reference(row).equals(expected))
        || !node.holds(row)) {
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
      for (int n = 0; n < referring.size() && left(list) > 0; n++) {
        add(list, referring.get(n), next);
      }
      ViewJoin join = list.node.join();
      if (!list.items.isEmpty()) {
        list.above.row.put(join.name(), join.many() ? list.items : list.items.get(0));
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

  private void add(OpenList list, String text, List<Place> next) {
    Link link = list.node.link();
    RowId id = new RowId(list.node.table(), link.key(text));
    var expected = new Reference(link, link.order(text), list.target.key());
    Map<String, Object> row = joined(list.node, id, Optional.of(expected), next);
    if (row != null) {
      list.items.add(row);
    }
  }
}
