package io.byssus.changes.dynamodb;

import com.fasterxml.jackson.core.JsonGenerator;
import io.byssus.changes.database.LogPosition;
import java.io.IOException;

/**
 * Identifies a stream record. Shards have no common order, so all positions compare as equal.
 *
 * @param expired whether the record is a deletion by the table's time to live
 */
record StreamPosition(String shard, String sequenceNumber, boolean expired) implements LogPosition {
  /** The position of scanned rows and of notices. */
  static final StreamPosition NONE = new StreamPosition(null, null, false);

  @Override
  public int compareTo(LogPosition other) {
    return 0;
  }

  @Override
  public void write(JsonGenerator json) throws IOException {
    json.writeStringField("shard", shard);
    json.writeStringField("sequence_number", sequenceNumber);
    if (expired) {
      json.writeBooleanField("expired", true);
    }
  }
}
