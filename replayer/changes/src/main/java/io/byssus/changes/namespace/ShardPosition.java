package io.byssus.changes.namespace;

import com.fasterxml.jackson.core.JsonGenerator;
import io.byssus.changes.database.LogPosition;
import io.byssus.model.Position;
import java.io.IOException;

/**
 * The position of a change or chunk in its shard's log.
 *
 * @param expired whether the change is the expiry of a record
 */
record ShardPosition(int shard, Position position, boolean expired) implements LogPosition {
  @Override
  public void write(JsonGenerator json) throws IOException {
    json.writeNumberField("shard", shard);
    json.writeStringField("position", position.toString());
    if (expired) {
      json.writeBooleanField("expired", true);
    }
  }

  /** Shards have no common order. {@link NamespaceStream} orders copies and changes itself. */
  @Override
  public int compareTo(LogPosition other) {
    return 0;
  }
}
