package io.byssus.bench.report;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/**
 * Collects the results of a run, and renders them for the console, as JSON and as a page.
 *
 * @param <R> one result
 */
public interface Report<R> {
  /** Adds a result, and returns its summary in one line. */
  String add(R result);

  /** Whether a measurement failed. A missed target or a skipped baseline is not a failure. */
  boolean failed();

  /** One object for each row of the table. */
  List<ObjectNode> json();

  /** The table that the console shows. */
  ResultTable table();

  /** The lines that follow the table on the console. */
  default List<String> notes() {
    return List.of();
  }

  /** A self-contained HTML page. */
  String page();
}
