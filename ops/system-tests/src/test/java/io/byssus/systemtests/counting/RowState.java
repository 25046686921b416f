package io.byssus.systemtests.counting;

import com.fasterxml.jackson.databind.JsonNode;

/** A row's key and the number in its column {@code n}. It identifies a change. */
record RowState(int key, int number) {
  /** The number of a deleted row, which follows all its other states. */
  static final int DELETED = Integer.MAX_VALUE;

  /** Reads a key and a row, which is null or missing after a deletion. */
  static RowState of(JsonNode key, JsonNode row) {
    return new RowState(
        key.required("id").asInt(), row.isObject() ? row.required("n").asInt() : DELETED);
  }

  @Override
  public String toString() {
    return "row " + key + (number == DELETED ? " deleted" : " = " + number);
  }
}
