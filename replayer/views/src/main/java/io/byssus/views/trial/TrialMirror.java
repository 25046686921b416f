package io.byssus.views.trial;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.byssus.engine.feed.RowChange;
import io.byssus.engine.feed.TablePartition;
import io.byssus.expressions.ValueType;
import io.byssus.keys.RowKey;
import io.byssus.tables.TableInput;
import io.byssus.tables.TableRecord;
import io.byssus.tables.flow.RowQuery;
import io.byssus.tables.flow.RowQuery.Collations;
import io.byssus.tables.origin.Collation;
import io.byssus.tables.origin.Column;
import io.byssus.tables.origin.ColumnType;
import io.byssus.tables.trial.TrialRows;
import io.byssus.tables.types.Values;
import io.byssus.views.pipeline.Comparison;
import io.byssus.views.pipeline.JoinKey;
import io.byssus.views.pipeline.RowIndexer;
import io.byssus.views.pipeline.RowIndexer.Changes;
import io.byssus.views.pipeline.RowState;
import io.byssus.views.pipeline.RowStore;
import io.byssus.views.pipeline.RowWeigher;
import io.byssus.views.pipeline.ViewPlan;
import io.byssus.views.plan.ViewCatalog;
import io.byssus.views.rows.MemoryRows;
import io.byssus.views.rows.RowTarget;
import io.byssus.views.spec.ViewJoin;
import io.byssus.views.spec.ViewTable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Mirrors in memory the rows that some documents need. The view's own builder joins, filters and
 * orders them, and requests nested joins only for the rows that a filter and a limit have kept.
 */
final class TrialMirror {
  private static final int VALUES_PER_QUERY = 100;

  /** Read beyond a list's limit, because the database may order the keys of ties differently. */
  private static final int TIES = 100;

  private final ViewCatalog catalog;
  private final ViewPlan plan;
  private final TrialRows source;
  private final RowWeigher weigher;
  private final RowStore store = new MemoryRows();
  private final RowIndexer indexer;

  /** By identity, because equal joins can have different parents. */
  private final IdentityHashMap<ViewJoin, JoinState> joins = new IdentityHashMap<>();

  /** The parent table and key of a join, and the values whose rows are already mirrored. */
  private record JoinState(ViewTable above, JoinKey key, Set<List<String>> loaded) {}

  TrialMirror(ViewCatalog catalog, ViewPlan plan, TrialRows source, RowWeigher weigher) {
    this.catalog = catalog;
    this.plan = plan;
    this.source = source;
    this.weigher = weigher;
    this.indexer = new RowIndexer(plan, store, documents -> {}, TrialRows.MAX_ROWS);
    addJoins(catalog.spec().root(), catalog.spec().joins(), plan.layout().joins().iterator());
  }

  private void addJoins(ViewTable above, List<ViewJoin> declared, Iterator<JoinKey> keys) {
    for (ViewJoin join : declared) {
      joins.put(join, new JoinState(above, keys.next(), new HashSet<>()));
      addJoins(join.table(), join.joins(), keys);
    }
  }

  RowStore store() {
    return store;
  }

  /** Reads the root rows with these keys. */
  Map<RowKey, ByteString> roots(List<RowKey> keys) throws IOException {
    List<String> columns = primaryKey(catalog.spec().root());
    List<List<String>> values =
        keys.stream()
            .map(key -> key.columns(columns.size()))
            .filter(texts -> texts.size() == columns.size())
            .toList();
    return values.isEmpty()
        ? Map.of()
        : read(catalog.spec().root(), RowQuery.of(columns, values, keys.size()));
  }

  /** Reads the first root rows. */
  Map<RowKey, ByteString> firstRoots(int limit) throws IOException {
    return read(catalog.spec().root(), RowQuery.first(limit));
  }

  /** Reads the rows that a join adds to these parents, unless it has already read them. */
  void load(ViewJoin join, List<ByteString> parents) {
    JoinState state = joins.get(join);
    List<String> named = state.key.references();
    List<String> referenced =
        named.isEmpty()
            ? primaryKey(join.many() ? state.above : join.table()).subList(0, join.by().size())
            : named;
    List<String> upper = join.many() ? referenced : join.by();
    List<String> lower = join.many() ? join.by() : referenced;
    List<List<String>> values =
        parents.stream()
            .flatMap(row -> TrialRows.texts(row, upper, type(state.above)).stream())
            .flatMap(texts -> Stream.of(texts, asValuesOf(join.table(), lower, texts)))
            .filter(state.loaded::add)
            .toList();
    Map<String, Collations> collations = collations(join.table(), lower, state.key);
    List<String> order = sourceOrder(join);
    try {
      for (List<List<String>> some :
          Lists.partition(values, order.isEmpty() ? VALUES_PER_QUERY : 1)) {
        readRelated(join, lower, some, collations, order);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A column's own collation can match fewer rows than the join, or fill a limit with others. */
  private Map<String, Collations> collations(ViewTable table, List<String> columns, JoinKey key) {
    Map<String, Collations> collations = new HashMap<>();
    for (int i = 0; i < columns.size(); i++) {
      Collation compared = collation(key.comparisons().get(i));
      catalog
          .tables()
          .get(table)
          .column(columns.get(i))
          .filter(TrialMirror::isCollated)
          .ifPresent(
              column ->
                  collations.put(column.name(), new Collations(column.collation(), compared)));
    }
    return collations;
  }

  private static boolean isCollated(Column column) {
    return column.type().kind() == ColumnType.Kind.TEXT
        && !List.of(Collation.NONE, Collation.EXACT).contains(column.collation());
  }

  private static Collation collation(Comparison comparison) {
    return switch (comparison.kind()) {
      case COLLATED -> new Collation(comparison.collation(), false);
      case PADDED -> new Collation("utf8mb4_bin", true);
      case EXACT, BYTES, NUMBER -> Collation.EXACT;
    };
  }

  /** Writes numbers as the columns do, because a database may not accept 7.00 for an integer. */
  private List<String> asValuesOf(ViewTable table, List<String> columns, List<String> texts) {
    return IntStream.range(0, texts.size())
        .mapToObj(i -> Values.key(texts.get(i), type(table).field(columns.get(i))))
        .toList();
  }

  /** Reads at least those rows with some values that a join keeps. */
  private void readRelated(
      ViewJoin join,
      List<String> columns,
      List<List<String>> values,
      Map<String, Collations> collations,
      List<String> order)
      throws IOException {
    if (!order.isEmpty()) {
      var query =
          new RowQuery(columns, values, collations, order, join.descending(), join.limit() + TIES);
      Map<RowKey, ByteString> first = read(join.table(), query);
      if (first.size() != query.limit() || !mayLackTies(join, order, first.values())) {
        return;
      }
    }
    read(
        join.table(),
        new RowQuery(columns, values, collations, List.of(), false, TrialRows.MAX_ROWS + 1));
  }

  /** Whether the database has chosen among rows that tie at the list's limit, in its own order. */
  private boolean mayLackTies(ViewJoin join, List<String> order, Collection<ByteString> rows) {
    List<String> exact =
        order.stream().takeWhile(column -> hasSameOrder(join.table(), column)).toList();
    ValueType.Row type = type(join.table());
    return exact.size() < order.size()
        && TrialRows.texts(Iterables.get(rows, join.limit() - 1), exact, type)
            .equals(TrialRows.texts(Iterables.getLast(rows), exact, type));
  }

  /** Whether a database orders a column as a view does. */
  private boolean hasSameOrder(ViewTable table, String column) {
    ValueType.Kind kind = type(table).field(column).kind();
    return kind.isNumber() || kind.isTime();
  }

  /** The order by which a database can apply a list's limit; empty if all rows must be read. */
  private List<String> sourceOrder(ViewJoin join) {
    List<String> order = new ArrayList<>(join.orderBy().stream().toList());
    order.addAll(primaryKey(join.table()));
    order.removeAll(join.by());
    if (!join.many()
        || join.limit() == ViewJoin.UNLIMITED
        || !join.where().equals("true")
        || order.isEmpty()
        || join.table().isDerived()) {
      return List.of();
    }
    return hasSameOrder(join.table(), order.get(0)) ? order : List.of();
  }

  private List<String> primaryKey(ViewTable table) {
    return catalog.tables().get(table).primaryKey();
  }

  private ValueType.Row type(ViewTable table) {
    return plan.layout().type(table).orElseThrow().row();
  }

  /** Mirrors the rows, and returns them in that form. */
  private Map<RowKey, ByteString> read(ViewTable table, RowQuery query) throws IOException {
    int number = plan.tables().indexOf(table);
    var from = new TablePartition(table.name(), 0, 1, false, false);
    List<RowState> states = new ArrayList<>();
    Map<RowKey, ByteString> rows = new LinkedHashMap<>();
    for (var row : source.read(new TableInput(table.input(), table.name()), query).entrySet()) {
      var change =
          new RowChange(
              row.getKey(),
              new TableRecord.Written(row.getKey(), row.getValue(), Optional.empty()),
              0,
              ByteString.EMPTY,
              0);
      RowState state = RowTarget.state(number, from, change, table.isDerived());
      states.add(state);
      rows.put(state.row().key(), state.json().orElseThrow());
    }
    var changes = new Changes(states, List.of(), true);
    indexer.index(List.of(weigher.weighs(number) ? weigher.weigh(number, changes) : changes));
    return rows;
  }
}
