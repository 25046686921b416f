package io.byssus.parquet;

import java.util.Map;

/** The Parquet values that have no distinct type in the JDK. */
public sealed interface ParquetValue {
  /** A map in file order, as opposed to a struct. If a key is repeated, the last value applies. */
  record Entries(Map<Object, Object> entries) implements ParquetValue {}

  /** The text of a JSON column. It has not been validated. */
  record Json(String text) implements ParquetValue {}

  /**
   * A value that cannot be converted to its logical type.
   *
   * @param problem a predicate, such as "is not valid UTF-8"
   * @param stored the value without its logical type
   */
  record Undecoded(String problem, Object stored) implements ParquetValue {}
}
