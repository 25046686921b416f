package io.byssus.changes.hiding;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.byssus.changes.database.ColumnNotice.Columns;
import io.byssus.tables.TableName;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * The stored state of a {@link HiddenColumnGuard}. Column names are in lower case.
 *
 * @param origins for each column name that hidden values have had, where the values came from
 */
record ColumnHistory(Map<String, String> origins, List<Table> tables) {
  private static final String FIELD = "history";
  private static final ObjectMapper JSON =
      new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  /**
   * A table as the stream last reported it.
   *
   * @param hidden the columns that the definition hides
   * @param doubts for each column that may contain hidden values, where they came from. An entry
   *     outlasts its column, so that a repeated notice cannot clear it.
   * @param gone whether the table was dropped or renamed since
   */
  record Table(
      TableName name,
      Columns columns,
      List<String> hidden,
      Map<String, String> doubts,
      boolean gone) {
    /** The columns whose values the definition does not hide. */
    List<String> visible() {
      return columns.names().stream().filter(c -> !c.isEmpty() && !hidden.contains(c)).toList();
    }

    /** Where the hidden values in a column came from; null if it has none. */
    String origin(String column) {
      return hidden.contains(column) ? name + "." + column : doubts.get(column);
    }

    Table asGone() {
      return new Table(name, columns, hidden, doubts, true);
    }
  }

  static ColumnHistory of(Map<String, ?> offset) {
    byte[] bytes = Base64.getDecoder().decode((String) offset.get(FIELD));
    try (var in = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
      return JSON.readValue(in, ColumnHistory.class);
    } catch (IOException e) {
      throw new ConnectException(
          "the change source's saved Kafka Connect offset has an unreadable field: " + FIELD, e);
    }
  }

  /** Returns a Kafka Connect offset. It is compressed, because it must fit in one record. */
  Map<String, ?> toOffset() {
    var bytes = new ByteArrayOutputStream();
    try (var out = new GZIPOutputStream(bytes)) {
      JSON.writeValue(out, this);
    } catch (IOException e) {
      throw new ConnectException("failed to encode the history of hidden columns", e);
    }
    return Map.of(FIELD, Base64.getEncoder().encodeToString(bytes.toByteArray()));
  }
}
