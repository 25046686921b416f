package io.byssus.views.pipeline;

import com.google.protobuf.ByteString;
import io.byssus.expressions.JsonValues;
import io.byssus.expressions.ValueType;
import io.byssus.model.ErrorValue;
import io.byssus.tables.types.AbsentColumns;
import io.byssus.tables.types.TableType;
import io.byssus.views.pipeline.RowFilter.Verdict;
import io.byssus.views.spec.ViewJoin;
import io.byssus.views.spec.ViewSpec;
import io.byssus.views.spec.ViewTable;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;

/**
 * The tables of a view with their joins, and the columns by which rows find each other. Numbers
 * identify tables, links and nodes in what is stored; they follow from the definition and the
 * {@link ViewLayout}, which never change within a generation.
 *
 * <p>A join that cannot read its row by key is planned as two joins through the virtual table
 * {@link #VALUES}: the rows of both sides reference the value on which they are joined. That is a
 * to-one join followed by a to-many join, so indexing and notification need no further rule.
 */
public final class ViewPlan {
  /** The number of the table that has a document for each row. */
  public static final int ROOT_TABLE = 0;

  /** A virtual table with a constant, unstored row for each digest of joined values. */
  static final int VALUES = -1;

  private final ViewLayout layout;

  /** Whether a table has no schema, so that its rows can lack fields. */
  private final boolean optionalFields;

  private final List<ViewTable> tables = new ArrayList<>();
  private final List<Link> links = new ArrayList<>();
  private final List<JoinNode> nodes = new ArrayList<>();
  private final Optional<RowFilter> having;
  private final List<AbsentColumns> absent;
  private final LongAdder filterFailures = new LongAdder();
  private final LongAdder unknownKeys = new LongAdder();
  private volatile String filterProblem = "";
  private volatile String problem = "";

  /** Plans a view. */
  public ViewPlan(ViewSpec spec, ViewLayout layout) {
    this.layout = layout;
    optionalFields =
        spec.tables()
            .anyMatch(table -> table.isDerived() || layout.schemaless().contains(table.source()));
    JoinNode root =
        new JoinNode(
            0,
            table(spec.root()),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            filter(
                spec.where(),
                spec.root(),
                spec.joins(),
                "documents are %s because the view's 'where'"));
    having =
        filter(
            spec.having(),
            spec.root(),
            spec.joins(),
            "documents are %s because the view's 'having'");
    nodes.add(root);
    Iterator<JoinKey> keys = layout.joins().iterator();
    spec.joins().forEach(join -> add(root, join, keys));
    var used = new UsedColumns(spec, layout);
    absent =
        tables.stream()
            .map(table -> new AbsentColumns(table.input(), layout.type(table), used.fields(table)))
            .toList();
  }

  private void add(JoinNode above, ViewJoin join, Iterator<JoinKey> keys) {
    JoinKey key = keys.next();
    int table = table(join.table());
    JoinNode parent = above;
    Link link;
    if (!key.isDirect()) {
      List<String> upper = join.many() ? key.references() : join.by();
      List<String> lower = join.many() ? join.by() : key.references();
      Link toValue = link(above.table(), upper, key, VALUES, Optional.empty());
      parent = node(VALUES, above, toValue, join, JoinNode.ALL);
      link = link(table, lower, key, VALUES, join.orderBy());
    } else if (join.many()) {
      link = link(table, join.by(), key, above.table(), join.orderBy());
    } else {
      link = link(above.table(), join.by(), key, table, Optional.empty());
    }
    JoinNode node = node(table, parent, link, join, join.where());
    join.joins().forEach(next -> add(node, next, keys));
  }

  private JoinNode node(int table, JoinNode above, Link link, ViewJoin join, String where) {
    var node =
        new JoinNode(
            nodes.size(),
            table,
            Optional.of(above),
            Optional.of(link),
            Optional.of(join),
            filter(
                where,
                join.table(),
                join.joins(),
                "joined rows are %s because the join's 'where'"));
    nodes.add(node);
    return node;
  }

  private Optional<RowFilter> filter(
      String where, ViewTable table, List<ViewJoin> joins, String consequence) {
    if (where.equals(JoinNode.ALL)) {
      return Optional.empty();
    }
    String failed = consequence.formatted("errors") + " filter failed on them: ";
    String lacking = consequence.formatted("omitted") + " filter reads a field that they lack: ";
    return Optional.of(
        new RowFilter(
            DocumentType.compiler(table, joins, layout, true).apply(where),
            reason -> filterFailed(failed + reason),
            optionalFields
                ? reason -> problem = lacking + reason
                : reason -> filterFailed(lacking + reason)));
  }

  private void filterFailed(String why) {
    filterProblem = why;
    filterFailures.increment();
  }

  /** Whether a root row passes the view's {@code where}, or that filter fails on it. */
  public boolean selects(ByteString row) {
    return !root().test(read(root().table(), row)).equals(Verdict.EXCLUDED);
  }

  /** Applies the view's {@code having} to a root row with its joined rows. */
  Verdict keeps(Map<String, Object> joined) {
    return having.isEmpty() ? Verdict.PASSES : having.get().test(joined);
  }

  private int table(ViewTable table) {
    if (!tables.contains(table)) {
      tables.add(table);
    }
    return tables.indexOf(table);
  }

  /** Joins that need the same references share them. */
  private Link link(int from, List<String> columns, JoinKey key, int to, Optional<String> orderBy) {
    var link =
        new Link(
            links.size(),
            from,
            columns,
            key.comparisons(),
            to,
            orderBy,
            layout.type(tables.get(from)));
    for (Link other : links) {
      if (link.equals(other.withNumber(link.number()))) {
        return other;
      }
    }
    links.add(link);
    return link;
  }

  /** The tables by their numbers. */
  public List<ViewTable> tables() {
    return List.copyOf(tables);
  }

  /** What the plan has beyond the definition. */
  public ViewLayout layout() {
    return layout;
  }

  /** Reads a mirrored row, with the operands that expressions compute with. */
  Map<String, Object> read(int table, ByteString json) {
    ViewTable name = tables.get(table);
    Map<String, Object> row = readUnconverted(table, json);
    Optional<TableType> type = layout.type(name);
    if (type.isPresent()) {
      type.get().row().convert(row);
      absent.get(table).mark(row);
    } else {
      layout.numbers(name).parse(row);
    }
    if (layout.hasNumbers() && name.isDerived()) {
      NumberColumns.infer(row, type.map(TableType::row).orElse(ValueType.Row.UNTYPED));
    }
    return row;
  }

  private Map<String, Object> readUnconverted(int table, ByteString json) {
    ViewTable name = tables.get(table);
    Optional<TableType> type = layout.type(name);
    Map<String, Object> row =
        type.isPresent()
            ? JsonValues.readExact(json.toByteArray())
            : JsonValues.readObject(json.toByteArray());
    if (!name.isDerived() && ErrorValue.is(row)) {
      row.entrySet().removeIf(column -> mayBeKeyText(column, type));
    }
    return row;
  }

  /**
   * Whether a member of a marker, which has its key columns from the record's key, may differ from
   * the column's form in rows.
   */
  private static boolean mayBeKeyText(Map.Entry<String, Object> member, Optional<TableType> type) {
    ValueType.Kind kind =
        type.map(known -> known.row().field(member.getKey())).orElse(ValueType.UNKNOWN).kind();
    return member.getValue() instanceof String
        && !member.getKey().equals(ErrorValue.FIELD)
        && !Comparison.isWeightField(member.getKey())
        && (kind == ValueType.Kind.JSON
            || kind == ValueType.Kind.BINARY
            || kind == ValueType.Kind.DECIMAL);
  }

  /** What a mirrored row refers to. A conversion changes no reference, so it is omitted. */
  Set<Reference> references(int table, ByteString json) {
    return references(table, readUnconverted(table, json));
  }

  /** The columns of a table that are joined by their weights. */
  List<RowWeigher.Column> weighted(int table) {
    Set<RowWeigher.Column> columns = new LinkedHashSet<>();
    for (Link link : links) {
      for (int i = 0; link.from() == table && i < link.columns().size(); i++) {
        if (link.comparisons().get(i).kind() == Comparison.Kind.COLLATED) {
          columns.add(new RowWeigher.Column(link.columns().get(i), link.comparisons().get(i)));
        }
      }
    }
    return List.copyOf(columns);
  }

  JoinNode root() {
    return nodes.get(0);
  }

  JoinNode node(int number) {
    return nodes.get(number);
  }

  /** Where a table stands in the view. */
  List<JoinNode> nodesOf(int table) {
    return nodes.stream().filter(node -> node.table() == table).toList();
  }

  /** Whether rows of a table hold keys of others at all. */
  boolean refers(int table) {
    for (Link link : links) {
      if (link.from() == table) {
        return true;
      }
    }
    return false;
  }

  /** What a row refers to. */
  Set<Reference> references(int table, Map<String, Object> row) {
    Set<Reference> references = new LinkedHashSet<>();
    for (Link link : links) {
      if (link.from() == table) {
        List<Reference> found = link.references(row);
        references.addAll(found);
        if (found.isEmpty() && link.mayReferToAny(row) && listLinks().contains(link)) {
          references.add(new Reference(link, "", UnknownKeys.TARGET));
          unknownKeys.increment();
        }
        checkColumns(link, row);
      }
    }
    return references;
  }

  /** The links through which a row above finds its rows. */
  List<Link> listLinks() {
    return nodes.stream().filter(JoinNode::isMany).map(JoinNode::link).distinct().toList();
  }

  /** Increases whenever a row with one of the {@link UnknownKeys} is written or replaced. */
  long unknownKeys() {
    return unknownKeys.sum();
  }

  private void checkColumns(Link link, Map<String, Object> row) {
    if (!row.keySet().containsAll(link.columns())
        && !ErrorValue.is(row)
        && !layout.schemaless().contains(tables.get(link.from()).source())) {
      problem =
          "the join by "
              + link.columns()
              + " matches nothing, because rows of "
              + tables.get(link.from()).table()
              + " have no such column";
    }
  }

  /**
   * Why documents have lacked something lately, such as after a column was renamed; empty: they do
   * not.
   */
  public String problem() {
    return problem;
  }

  /** The most recent failure of a filter; empty if no filter has failed. */
  public String filterProblem() {
    return filterProblem;
  }

  /** Sets the failure that an earlier process has stored, without counting it. */
  public void restoreFilterProblem(String stored) {
    filterProblem = stored;
  }

  /** How often a filter has failed on a row. */
  public long filterFailures() {
    return filterFailures.sum();
  }

  /** Reads {@link Reference#text}. */
  Reference reference(String text) {
    return links.get(Integer.parseInt(text.substring(0, text.indexOf('/')))).parse(text);
  }
}
