package io.byssus.tables.flow;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.common.primitives.Longs;
import io.byssus.tables.ControlRecords;
import java.io.IOException;

/**
 * The fields of a change's envelope that are not part of its row.
 *
 * @param snapshot whether a snapshot read the row
 * @param timeMs the commit time in the source, or the record's timestamp if there is none
 * @param schemaDigest see {@link ControlRecords#SCHEMA_DIGEST}; empty if there is none
 * @param logPosition increases with the commits of one SQL server; 0 if there is none
 * @param server the {@code server_id} of the server whose binlog has that position; 0 otherwise
 * @param logged whether the time is a commit's. A delete without the old row may be a snapshot's
 * @param versionMs since when the row certainly has its content: the record's timestamp if capture
 *     read it after a later commit, and otherwise {@code timeMs}
 */
public record Envelope(
    boolean snapshot,
    long timeMs,
    String schemaDigest,
    long logPosition,
    long server,
    boolean logged,
    long versionMs) {
  private static final JsonFactory JSON = new JsonFactory();

  /** Reads a value that {@code TableRecordReader} has accepted, or a tombstone. */
  public static Envelope read(byte[] value, long timestampMs) {
    boolean snapshot = false;
    long timeMs = timestampMs;
    String schemaDigest = "";
    var source = new Source(0, 0, 0);
    boolean hasRow = false;
    boolean reread = false;
    if (value == null) {
      return new Envelope(snapshot, timeMs, schemaDigest, 0, 0, false, timeMs);
    }
    try (JsonParser parser = JSON.createParser(value)) {
      parser.nextToken();
      while (parser.nextToken() == JsonToken.FIELD_NAME) {
        String field = parser.currentName();
        JsonToken token = parser.nextToken();
        if (field.equals("op")) {
          snapshot = "r".equals(parser.getValueAsString());
        } else if (field.equals("source") && token == JsonToken.START_OBJECT) {
          source = Source.read(parser);
          timeMs = source.timeMs > 0 ? source.timeMs : timeMs;
        } else if (field.equals("before") || field.equals("after")) {
          hasRow |= token == JsonToken.START_OBJECT;
        } else if (field.equals(ControlRecords.REREAD)) {
          reread = true;
        } else if (field.equals(ControlRecords.SCHEMA_DIGEST)) {
          schemaDigest = parser.getValueAsString("");
        }
        parser.skipChildren();
      }
    } catch (IOException e) {
      throw new IllegalArgumentException("not a valid change record: " + e.getMessage(), e);
    }
    return new Envelope(
        snapshot,
        timeMs,
        schemaDigest,
        source.logPosition,
        source.server,
        hasRow && !snapshot,
        reread ? timestampMs : timeMs);
  }

  /** Omits the row's number in its transaction, which depends on the captured tables. */
  private record Source(long timeMs, long logPosition, long server) {
    static Source read(JsonParser source) throws IOException {
      long timeMs = 0;
      long file = 0;
      long position = 0;
      long server = 0;
      while (source.nextToken() == JsonToken.FIELD_NAME) {
        String field = source.currentName();
        JsonToken token = source.nextToken();
        if (token == JsonToken.VALUE_NUMBER_INT) {
          switch (field) {
            case "ts_ms" -> timeMs = source.getLongValue();
            case "pos", "lsn" -> position = source.getLongValue();
            case "server" -> server = source.getLongValue();
            default -> {}
          }
        } else if (token == JsonToken.VALUE_STRING && field.equals("file")) {
          String name = source.getText();
          Long number = Longs.tryParse(name.substring(name.lastIndexOf('.') + 1));
          file = number == null ? 0 : number;
        }
        source.skipChildren();
      }
      return new Source(timeMs, (file << Integer.SIZE) + position, server);
    }
  }
}
