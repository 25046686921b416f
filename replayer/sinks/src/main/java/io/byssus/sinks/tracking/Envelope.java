package io.byssus.sinks.tracking;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.byssus.tables.ControlRecords;
import java.io.IOException;

/**
 * The fields of a change's envelope that are not part of its row.
 *
 * @param snapshot whether a snapshot read the row
 * @param timeMs the commit time in the source, or the record's timestamp if there is none
 * @param schemaDigest see {@link ControlRecords#SCHEMA_DIGEST}; empty if there is none
 */
record Envelope(boolean snapshot, long timeMs, String schemaDigest) {
  private static final JsonFactory JSON = new JsonFactory();

  /** Reads a value that {@code TableRecordReader} has accepted, or a tombstone. */
  static Envelope read(byte[] value, long timestampMs) {
    boolean snapshot = false;
    long timeMs = timestampMs;
    String schemaDigest = "";
    if (value == null) {
      return new Envelope(snapshot, timeMs, schemaDigest);
    }
    try (JsonParser parser = JSON.createParser(value)) {
      parser.nextToken();
      while (parser.nextToken() == JsonToken.FIELD_NAME) {
        String field = parser.currentName();
        JsonToken token = parser.nextToken();
        if (field.equals("op")) {
          snapshot = "r".equals(parser.getValueAsString());
        } else if (field.equals("source") && token == JsonToken.START_OBJECT) {
          timeMs = commitMs(parser, timeMs);
        } else if (field.equals(ControlRecords.SCHEMA_DIGEST)) {
          schemaDigest = parser.getValueAsString("");
        }
        parser.skipChildren();
      }
    } catch (IOException e) {
      throw new IllegalArgumentException("not a valid change record: " + e.getMessage(), e);
    }
    return new Envelope(snapshot, timeMs, schemaDigest);
  }

  private static long commitMs(JsonParser source, long fallbackMs) throws IOException {
    long timeMs = 0;
    while (source.nextToken() == JsonToken.FIELD_NAME) {
      boolean wanted = source.currentName().equals("ts_ms");
      if (source.nextToken() == JsonToken.VALUE_NUMBER_INT && wanted) {
        timeMs = source.getLongValue();
      }
      source.skipChildren();
    }
    return timeMs > 0 ? timeMs : fallbackMs;
  }
}
