package io.byssus.changes.database;

import java.util.Base64;
import java.util.HexFormat;
import java.util.function.Function;
import org.apache.kafka.connect.data.Schema;

/**
 * How a column's values are written in JSON. A database delivers numbers, strings and bytes.
 *
 * @param number whether as a JSON number rather than a string
 */
record ColumnFormat(boolean number, Function<Object, String> text) {
  /** The format of a column of a row. */
  static ColumnFormat of(Schema column) {
    return of(column, Base64.getEncoder()::encodeToString);
  }

  /** The format of a column of a key, which differs for binary columns. */
  static ColumnFormat ofKey(Schema column) {
    return of(column, HexFormat.of()::formatHex);
  }

  private static ColumnFormat of(Schema column, Function<byte[], String> binary) {
    return column.type() == Schema.Type.BYTES
        ? new ColumnFormat(false, value -> binary.apply((byte[]) value))
        : new ColumnFormat(column.type() != Schema.Type.STRING, Object::toString);
  }
}
