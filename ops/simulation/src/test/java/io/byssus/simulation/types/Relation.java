package io.byssus.simulation.types;

import java.util.List;

/**
 * The captured table or a definition, with the SQL query for its rows.
 *
 * @param kind of the definition; empty for the table
 * @param sql has the columns {@code k1} and {@code k2} for the key's order, {@code n}, and one for
 *     each output
 * @param id identifies a row
 * @param outputs the values that are compared
 * @param fields the values that other definitions can read
 * @param readsEvents whether the inputs' rows count as events
 */
record Relation(
    String kind,
    String name,
    String spec,
    String sql,
    Field id,
    List<Output> outputs,
    List<Field> fields,
    boolean readsEvents) {
  /** The output that has the documents which an index returns for a document's own value. */
  static final String FOUND = "found_documents";

  /** How an output is compared. */
  enum Shape {
    VALUE,
    /** A mean or a floating-point total, which the two sides round differently. */
    ROUNDED,
    LIST,
    /** A list of which the product keeps {@link #MAX_ITEMS}. */
    PREFIX,
    /** A list of which the product counts the equal items. */
    COUNTS;

    static final int MAX_ITEMS = 2;
  }

  /**
   * A field of the results.
   *
   * @param use what is computed, for the report
   * @param field the value, or an item of a list
   */
  record Output(String use, Field field, Shape shape) {
    boolean isList() {
      return shape != Shape.VALUE && shape != Shape.ROUNDED;
    }
  }

  boolean isCaptured() {
    return kind.isEmpty();
  }

  String reference() {
    return isCaptured() ? RandomTable.NAME : kind + "/" + name;
  }

  /** The settings that select it as an input. */
  String from() {
    return (isCaptured() ? "from: shop, table: " : "from: ") + reference();
  }

  String yaml() {
    return "{apiVersion: byssus/v1, kind: %s, metadata: {name: %s}, spec: {%s}}"
        .formatted(kind, name, spec);
  }
}
