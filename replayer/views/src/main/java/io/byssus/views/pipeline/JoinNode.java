package io.byssus.views.pipeline;

import io.byssus.expressions.MissingRow;
import io.byssus.views.pipeline.RowFilter.Verdict;
import io.byssus.views.spec.ViewJoin;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A table where it stands in a view: the root, or joined to the one above. */
final class JoinNode {
  static final String ALL = "true";

  private final int number;
  private final int table;
  private final Optional<JoinNode> above;
  private final Optional<Link> link;
  private final Optional<ViewJoin> join;
  private final Optional<RowFilter> where;
  private final List<JoinNode> joins = new ArrayList<>();
  private final MissingRow missing;

  /**
   * @param link the columns by which it is joined; empty: it is the root
   * @param join as it was declared; empty: it is the root
   */
  JoinNode(
      int number,
      int table,
      Optional<JoinNode> above,
      Optional<Link> link,
      Optional<ViewJoin> join,
      Optional<RowFilter> where) {
    this.number = number;
    this.table = table;
    this.above = above;
    this.link = link;
    this.join = join;
    this.missing = missing(join.map(ViewJoin::joins).orElse(List.of()));
    this.where = where;
    above.ifPresent(node -> node.joins.add(this));
  }

  private static MissingRow missing(List<ViewJoin> joins) {
    Map<String, Object> joined = new HashMap<>();
    joins.forEach(join -> joined.put(join.name(), join.many() ? List.of() : missing(join.joins())));
    return new MissingRow(joined);
  }

  /** What stands here where there is no row. */
  MissingRow missing() {
    return missing;
  }

  /** Its number in the {@link ViewPlan}. */
  int number() {
    return number;
  }

  int table() {
    return table;
  }

  Optional<JoinNode> above() {
    return above;
  }

  List<JoinNode> joins() {
    return joins;
  }

  /** Whether its rows refer to the one above; else that one refers to its row. */
  boolean isMany() {
    return join.isPresent() && !isValue() && (join.get().many() || above.get().isValue());
  }

  /** Whether it represents the value on which the node above and its only join are joined. */
  boolean isValue() {
    return table == ViewPlan.VALUES;
  }

  /** The maximum number of its rows under one row above. */
  int limit() {
    return join().many() ? join().limit() : 1;
  }

  /** Whether a row above this one may itself stand in many documents. */
  boolean fansOutAbove() {
    return above
        .filter(node -> node.above.isPresent() && (!node.isMany() || node.fansOutAbove()))
        .isPresent();
  }

  /** The columns by which it is joined; the root has none. */
  Link link() {
    return link.orElseThrow();
  }

  /** How it was declared; the root has none. */
  ViewJoin join() {
    return join.orElseThrow();
  }

  /** Applies the filter to a row. */
  Verdict test(Map<String, Object> row) {
    return where.isEmpty() ? Verdict.PASSES : where.get().test(row);
  }
}
