package io.byssus.systemtests.capture;

import io.byssus.keys.RowKey;
import java.util.List;

/**
 * A row of the shop's tables, whether it is there or not.
 *
 * @param key as the topic and the namespace have it
 */
record Row(String table, RowKey key) {
  static final String ORDERS = "orders";
  static final String LINES = "order_lines";
  static final String WRITERS = "writers";

  static Row order(int id) {
    return new Row(ORDERS, RowKey.of(List.of(String.valueOf(id))));
  }

  static Row line(int order, int line) {
    return new Row(LINES, RowKey.of(List.of(String.valueOf(order), String.valueOf(line))));
  }

  static Row writer(int number) {
    return new Row(WRITERS, RowKey.of(List.of(String.valueOf(number))));
  }

  /** The first column of its primary key. */
  int first() {
    return Integer.parseInt(key.partitionKey());
  }

  /** The second column, where it has one. */
  int second() {
    return Integer.parseInt(key.sortKey());
  }
}
