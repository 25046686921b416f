package io.byssus.changes.database;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.connect.source.SourceRecord;

/** A record of a {@link ChangeStream} that lies between two transactions. */
public final class CommitMark extends SourceRecord {
  /** Creates a mark without an offset. */
  public CommitMark(Map<String, ?> partition) {
    this(partition, new HashMap<>());
  }

  /** Creates a mark whose offset shows that the previous transaction is complete. */
  public CommitMark(Map<String, ?> partition, Map<String, ?> offset) {
    super(partition, offset, "commits", null, null);
  }
}
