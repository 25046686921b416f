package io.byssus.changes.dynamodb;

import com.fasterxml.jackson.core.JsonGenerator;
import io.byssus.changes.database.LogPosition;
import java.io.IOException;

/** Identifies a stream record. Shards have no common order, so all positions compare as equal. */
record StreamPosition(String shard, String sequenceNumber) implements LogPosition {
  /** The position of scanned rows and of notices. */
  static final StreamPosition NONE = new StreamPosition(null, null);

  @Override
  public int compareTo(LogPosition other) {
    return 0;
  }

  @Override
  public void write(JsonGenerator json) throws IOException {
    json.writeStringField("shard", shard);
    json.writeStringField("sequence_number", sequenceNumber);
  }
}
