package io.byssus.tables;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.byssus.keys.RowKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads the records of a table's topic. A row's JSON is cut out of the record as it stands there,
 * so that no number loses a digit.
 */
public final class TableRecordReader {
  private static final JsonFactory JSON = new JsonFactory();

  private TableRecordReader() {}

  /**
   * Reads a record.
   *
   * @param key the record's key
   * @param value its value; null: a tombstone
   * @throws IllegalArgumentException if it is none that a change source writes, or one of a newer
   *     version; names what is wrong
   */
  public static TableRecord read(byte[] key, byte[] value) {
    try {
      List<String> columns = new ArrayList<>();
      boolean control = readKey(key, columns);
      if (control) {
        return readControl(columns.get(0), value);
      }
      var row = RowKey.of(columns);
      return value == null ? new TableRecord.Deleted(row) : readChange(row, value);
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "not a valid change source record: key "
              + (key == null ? "null" : new String(key, StandardCharsets.UTF_8))
              + ": "
              + e.getMessage(),
          e);
    }
  }

  /** Fills in the texts of the columns; returns whether it is a control record's key. */
  private static boolean readKey(byte[] key, List<String> columns) throws IOException {
    if (key == null) {
      throw new IOException("it has no key");
    }
    try (JsonParser parser = JSON.createParser(key)) {
      expect(parser.nextToken(), JsonToken.START_OBJECT);
      boolean control = false;
      while (parser.nextToken() == JsonToken.FIELD_NAME) {
        control |= columns.isEmpty() && parser.currentName().equals(ControlRecords.FIELD);
        if (parser.nextToken().isScalarValue()) {
          columns.add(parser.getText());
        } else {
          parser.skipChildren();
        }
      }
      if (columns.isEmpty()) {
        throw new IOException("its key has no columns");
      }
      return control;
    }
  }

  private static TableRecord readControl(String what, byte[] value) throws IOException {
    long begin = 0;
    boolean afterMigration = false;
    String text = "";
    List<String> partitionKeys = new ArrayList<>();
    try (JsonParser parser = JSON.createParser(value == null ? new byte[0] : value)) {
      expect(parser.nextToken(), JsonToken.START_OBJECT);
      while (parser.nextToken() == JsonToken.FIELD_NAME) {
        String field = parser.currentName();
        parser.nextToken();
        if (field.equals(ControlRecords.BEGIN)) {
          begin = parser.getLongValue();
        } else if (field.equals(ControlRecords.TEXT)) {
          text = parser.getText();
        } else if (field.equals(ControlRecords.PARTITION_KEYS)) {
          while (parser.nextToken() != JsonToken.END_ARRAY) {
            partitionKeys.add(parser.getText());
          }
        } else {
          afterMigration |= field.equals(ControlRecords.STALE_COLUMNS);
          parser.skipChildren();
        }
      }
    }
    return switch (what) {
      case ControlRecords.END_OF_SNAPSHOT ->
          new TableRecord.EndOfSnapshot(begin, partitionKeys, afterMigration);
      case ControlRecords.TRUNCATED -> new TableRecord.Truncated();
      case ControlRecords.WATERMARK -> new TableRecord.Watermark(text);
      default ->
          throw new IOException(
              "the control record type '" + what + "' is unknown; upgrade this process");
    };
  }

  private static TableRecord readChange(RowKey key, byte[] value) throws IOException {
    try (JsonParser parser = JSON.createParser(value)) {
      expect(parser.nextToken(), JsonToken.START_OBJECT);
      ByteString row = null;
      long tooLarge = 0;
      Optional<Instant> expires = Optional.empty();
      boolean after = false;
      while (parser.nextToken() == JsonToken.FIELD_NAME) {
        String field = parser.currentName();
        JsonToken token = parser.nextToken();
        if (field.equals("after")) {
          after = true;
          if (token == JsonToken.START_OBJECT) {
            int from = (int) parser.currentTokenLocation().getByteOffset();
            parser.skipChildren();
            int to = (int) parser.currentLocation().getByteOffset();
            row = UnsafeByteOperations.unsafeWrap(value, from, to - from);
          }
        } else if (field.equals("too_large")) {
          tooLarge = parser.getLongValue();
        } else if (field.equals("expires_ms")) {
          expires = Optional.of(Instant.ofEpochMilli(parser.getLongValue()));
        } else {
          parser.skipChildren();
        }
      }
      if (!after) {
        throw new IOException("its value has no field 'after'");
      }
      if (row != null) {
        return new TableRecord.Written(key, row, expires);
      }
      return tooLarge > 0 ? new TableRecord.TooLarge(key, tooLarge) : new TableRecord.Deleted(key);
    }
  }

  private static void expect(JsonToken found, JsonToken expected) throws IOException {
    if (found != expected) {
      throw new IOException("a JSON object was expected");
    }
  }
}
