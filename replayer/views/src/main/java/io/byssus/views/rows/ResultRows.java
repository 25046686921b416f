package io.byssus.views.rows;

import static io.byssus.keys.KeyExpression.PARTITION_KEY;
import static io.byssus.keys.KeyExpression.SORT_KEY;

import com.google.protobuf.ByteString;
import io.byssus.expressions.JsonValues;
import io.byssus.expressions.ValueShape.Scalar;
import io.byssus.keys.RowKey;
import io.byssus.tables.origin.Collation;
import io.byssus.tables.origin.Column;
import io.byssus.tables.origin.ColumnType;
import io.byssus.tables.origin.Table;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Gives the results of other definitions the key columns that the rows of a namespace have. */
public final class ResultRows {
  private static final ColumnType KEY =
      new ColumnType("the key of a result", ColumnType.Kind.KEY, Scalar.STRING);

  /** The definition of every table of results. */
  public static final Table TABLE =
      Table.schemaless(
          List.of(
              new Column(PARTITION_KEY, KEY, Collation.EXACT),
              new Column(SORT_KEY, KEY, Collation.EXACT)));

  private ResultRows() {}

  /**
   * Appends the key columns to a JSON object, without parsing it. They replace fields of the same
   * names, because the last of two such fields is read.
   */
  static ByteString withKey(ByteString row, RowKey key) {
    Map<String, Object> columns = new LinkedHashMap<>();
    // Unescaped, because a join escapes the value of its column again.
    columns.put(PARTITION_KEY, RowKey.firstColumn(key.partitionKey()));
    columns.put(SORT_KEY, key.sortKey());
    return join(row, ByteString.copyFrom(JsonValues.write(columns)));
  }

  /** Appends the members of one JSON object to those of another. */
  static ByteString join(ByteString row, ByteString members) {
    byte[] added = members.toByteArray();
    int end = row.size() - 1;
    while (Character.isWhitespace(row.byteAt(end - 1))) {
      end--;
    }
    if (end == 1) {
      return ByteString.copyFrom(added);
    }
    added[0] = ',';
    return row.substring(0, end).concat(ByteString.copyFrom(added));
  }
}
