package io.byssus.changes.database;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.io.SerializedString;
import io.byssus.keys.RowKey;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;

/** Writes Debezium's rows as JSON, for one definition of a table. */
public final class RowFormat {
  private record Column(Field field, SerializableString name, ColumnFormat format) {
    static Column of(Field field, ColumnFormat format) {
      return new Column(field, new SerializedString(field.name()), format);
    }
  }

  private final Schema envelope;
  private final List<Column> key;
  private final List<Column> row;

  /**
   * The format of a table.
   *
   * @param key Debezium's schema of the primary key
   * @param envelope Debezium's schema of changes
   */
  public RowFormat(Schema key, Schema envelope) {
    this.envelope = envelope;
    this.key =
        key.fields().stream().map(f -> Column.of(f, ColumnFormat.ofKey(f.schema()))).toList();
    this.row =
        envelope.field("after").schema().fields().stream()
            .map(f -> Column.of(f, ColumnFormat.of(f.schema())))
            .toList();
  }

  /** Converts the values of a key column to their text in a {@link RowKey}. */
  public static Function<Object, String> keyText(Schema column) {
    return ColumnFormat.ofKey(column).text();
  }

  /** Whether the table's columns are still those that this format writes. */
  @SuppressWarnings("ReferenceEquality")
  public boolean isOf(Schema envelope) {
    return this.envelope == envelope;
  }

  /**
   * Writes a row with its key.
   *
   * @param columns null if the row was deleted
   */
  public Row row(Struct key, Struct columns) {
    return new Row(
        RowKey.of(this.key.stream().map(c -> c.format.text().apply(key.get(c.field))).toList()),
        RowJson.object(json -> write(json, this.key, key)),
        columns(columns));
  }

  /** Writes the columns of a row; returns null for null. */
  public byte[] columns(Struct columns) {
    return columns == null ? null : RowJson.object(json -> write(json, this.row, columns));
  }

  private static void write(JsonGenerator json, List<Column> columns, Struct values)
      throws IOException {
    for (Column column : columns) {
      json.writeFieldName(column.name);
      Object value = values.getWithoutDefault(column.field.name());
      if (value == null) {
        json.writeNull();
      } else if (column.format.number()) {
        json.writeNumber(column.format.text().apply(value));
      } else {
        json.writeString(column.format.text().apply(value));
      }
    }
  }
}
