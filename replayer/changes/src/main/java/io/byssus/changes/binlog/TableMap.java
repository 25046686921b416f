package io.byssus.changes.binlog;

import com.github.shyiko.mysql.binlog.event.deserialization.ColumnType;
import io.byssus.changes.columns.ColumnTypes;
import io.debezium.relational.Column;
import io.debezium.relational.Table;
import io.debezium.relational.TableId;
import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.util.Arrays;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.zip.DataFormatException;

/**
 * A TABLE_MAP event: the name and the column types that the following rows have.
 *
 * <p>The binlog also shows hidden columns, after the declared ones: hashes for unique keys on long
 * texts, the values of functional indexes, and the period of a system-versioned row.
 */
final class TableMap {
  private static final int NAMES_OFFSET = 8;
  private static final int BLOB_COMPRESSED = 140;
  private static final int VARCHAR_COMPRESSED = 141;

  /** The end of a current row in seconds since 1970: the maximum TIMESTAMP, by server version. */
  private static final List<Long> NO_END = List.of((1L << 31) - 1, (1L << 32) - 1);

  private static final Set<ColumnType> OLD_TIMES =
      EnumSet.of(ColumnType.TIME, ColumnType.DATETIME, ColumnType.TIMESTAMP);

  private final byte[] body;
  private final byte[] plainBody;
  private final TableId id;
  private final byte[] types;
  private final BitSet compressed = new BitSet();
  private int cursor = NAMES_OFFSET;

  TableMap(byte[] body) {
    this.body = body;
    id = new TableId(name(), null, name());
    int columns = packedInteger();
    int firstType = cursor;
    cursor += columns;
    int metadataBytes = packedInteger();
    // The optional metadata that may follow the null bitmap is not needed.
    plainBody = Arrays.copyOf(body, cursor + metadataBytes + (columns + 7) / 8);
    for (int i = 0; i < columns; i++) {
      int code = body[firstType + i] & 0xFF;
      if (code == BLOB_COMPRESSED || code == VARCHAR_COMPRESSED) {
        compressed.set(i);
        ColumnType plain = code == BLOB_COMPRESSED ? ColumnType.BLOB : ColumnType.VARCHAR;
        plainBody[firstType + i] = (byte) plain.getCode();
      }
    }
    types = Arrays.copyOfRange(plainBody, firstType, firstType + columns);
  }

  private String name() {
    int length = body[cursor] & 0xFF;
    String name = new String(body, cursor + 1, length, StandardCharsets.UTF_8);
    cursor += length + 2;
    return name;
  }

  private int packedInteger() {
    int first = body[cursor++] & 0xFF;
    if (first < 251) {
      return first;
    }
    int value = 0;
    for (int i = 0; i < first - 250; i++) {
      value |= (body[cursor++] & 0xFF) << (8 * i);
    }
    return value;
  }

  TableId id() {
    return id;
  }

  int columns() {
    return types.length;
  }

  boolean hasBody(byte[] other) {
    return Arrays.equals(body, other);
  }

  /** The event's body in a form that the binlog library can read. */
  byte[] plainBody() {
    return plainBody;
  }

  /** Whether the first columns have the types of a table's columns. */
  boolean fits(Table table) {
    List<Column> columns = table.columns();
    for (int i = 0; i < columns.size(); i++) {
      if (i == types.length || !ColumnTypes.fits(columns.get(i), types[i])) {
        return false;
      }
    }
    return true;
  }

  /**
   * Rejects fractional seconds in the format of MariaDB 5.3. A table map gives such a column the
   * type of one without fractions, whose values have another encoding.
   */
  void checkTimeFormats(Table table) throws DataFormatException {
    for (Column column : table.columns()) {
      if (column.length() > 0
          && OLD_TIMES.contains(ColumnType.byCode(types[column.position() - 1] & 0xFF))) {
        throw new DataFormatException(
            "column %s has the time format of MariaDB 5.3; run ALTER TABLE %s FORCE with mysql56_temporal_format = ON"
                .formatted(column.name(), id));
      }
    }
  }

  /**
   * Returns the index of the column that ends a row's period; -1 if the table is not versioned.
   *
   * @param declared the name of that column if it is not hidden
   */
  int rowEnd(Table table, Optional<String> declared) {
    int next = table.columns().size();
    byte timestamp = (byte) ColumnType.TIMESTAMP_V2.getCode();
    return types.length >= next + 2 && types[next] == timestamp && types[next + 1] == timestamp
        ? next + 1
        : declared.map(table::columnWithName).map(c -> c.position() - 1).orElse(-1);
  }

  /** Whether the end of a period marks a current row, rather than a historical one. */
  static boolean isCurrent(Serializable rowEnd) {
    return rowEnd instanceof TemporalAccessor time
        ? NO_END.contains(time.getLong(ChronoField.INSTANT_SECONDS))
        : Long.valueOf(-1).equals(rowEnd);
  }

  /** Replaces the values of MariaDB's COMPRESSED columns by their original bytes. */
  void inflate(Serializable[] row) throws DataFormatException {
    for (int i = compressed.nextSetBit(0); i >= 0; i = compressed.nextSetBit(i + 1)) {
      if (row[i] instanceof byte[] stored && stored.length > 0) {
        row[i] =
            stored[0] == 0
                ? Arrays.copyOfRange(stored, 1, stored.length)
                : CompressedEvents.inflate(stored, 0);
      }
    }
  }
}
