package io.byssus.changes.database;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.connect.source.SourceRecord;

/** A record of a {@link ChangeStream} that lies between two transactions. It has no offset. */
public final class CommitMark extends SourceRecord {
  /** Creates a mark in the source partition of a stream. */
  public CommitMark(Map<String, ?> partition) {
    super(partition, new HashMap<>(), "commits", null, null);
  }
}
