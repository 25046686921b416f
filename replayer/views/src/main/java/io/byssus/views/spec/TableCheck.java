package io.byssus.views.spec;

import io.byssus.expressions.ValueShape;
import io.byssus.runtime.config.Section;
import java.util.List;
import java.util.Optional;

/** Checks a view against its tables. Only replayers have access to the database. */
public interface TableCheck {
  /** Checks nothing. */
  TableCheck NONE = new TableCheck() {};

  /**
   * Reports what is wrong with the root table and its filter.
   *
   * @param settings takes the problems
   */
  default void checkRoot(Section settings, ViewTable root, String where, List<ViewJoin> joins) {}

  /**
   * Reports what is wrong with a join.
   *
   * @param settings takes the problems
   * @param above the table that it is joined to
   */
  default void checkJoin(Section settings, ViewJoin join, ViewTable above) {}

  /**
   * What is wrong with a valid expression over a table's row and its joins; empty: nothing.
   *
   * @param condition whether the expression is a filter
   */
  default Optional<String> problem(
      String expression, ViewTable table, List<ViewJoin> joins, boolean condition) {
    return Optional.empty();
  }

  /** What is known of the value of such an expression. */
  default ValueShape shape(String expression, ViewTable table, List<ViewJoin> joins) {
    return ValueShape.ANY;
  }
}
