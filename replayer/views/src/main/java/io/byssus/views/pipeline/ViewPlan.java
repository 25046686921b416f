package io.byssus.views.pipeline;

import io.byssus.tables.TableRecord;
import io.byssus.views.spec.ViewJoin;
import io.byssus.views.spec.ViewSpec;
import io.byssus.views.spec.ViewTable;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The tables of a view with their joins, and the columns by which rows find each other. Numbers
 * stand for tables, links and nodes in what is stored; they follow from the definition, which never
 * changes within a generation.
 */
public final class ViewPlan {
  /** The number of the table that has a document for each row. */
  public static final int ROOT_TABLE = 0;

  private final List<ViewTable> tables = new ArrayList<>();
  private final List<Link> links = new ArrayList<>();
  private final List<JoinNode> nodes = new ArrayList<>();
  private volatile String problem = "";

  /** Plans a view. */
  public ViewPlan(ViewSpec spec) {
    JoinNode root =
        new JoinNode(
            0,
            table(spec.root()),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            spec.where());
    nodes.add(root);
    spec.joins().forEach(join -> add(root, join));
  }

  private void add(JoinNode above, ViewJoin join) {
    int table = table(join.table());
    Link link =
        join.many()
            ? link(table, join.by(), above.table(), join.orderBy())
            : link(above.table(), join.by(), table, Optional.empty());
    var node =
        new JoinNode(
            nodes.size(),
            table,
            Optional.of(above),
            Optional.of(link),
            Optional.of(join),
            join.where());
    nodes.add(node);
    join.joins().forEach(next -> add(node, next));
  }

  private int table(ViewTable table) {
    if (!tables.contains(table)) {
      tables.add(table);
    }
    return tables.indexOf(table);
  }

  /** Joins that need the same references share them. */
  private Link link(int from, List<String> columns, int to, Optional<String> orderBy) {
    var link = new Link(links.size(), from, columns, to, orderBy);
    for (Link other : links) {
      if (link.equals(
          new Link(link.number(), other.from(), other.columns(), other.to(), other.orderBy()))) {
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
        link.reference(row).ifPresent(references::add);
        checkColumns(link, row);
      }
    }
    return references;
  }

  private void checkColumns(Link link, Map<String, Object> row) {
    if (!row.keySet().containsAll(link.columns()) && !row.containsKey(TableRecord.TooLarge.FIELD)) {
      problem =
          "nothing is joined by "
              + link.columns()
              + ", as rows of "
              + tables.get(link.from()).table()
              + " have no such column";
    }
  }

  /**
   * Why documents have lacked something lately, such as after a column was renamed; empty: they do
   * not.
   */
  public String problem() {
    return Stream.concat(Stream.of(problem), nodes.stream().map(JoinNode::problem))
        .filter(text -> !text.isEmpty())
        .findFirst()
        .orElse("");
  }

  /** Reads {@link Reference#text}. */
  Reference reference(String text) {
    Link link = links.get(Integer.parseInt(text.substring(0, text.indexOf('/'))));
    return new Reference(link, link.order(text), link.key(text));
  }
}
