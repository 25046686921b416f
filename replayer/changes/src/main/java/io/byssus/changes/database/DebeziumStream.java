package io.byssus.changes.database;

import io.byssus.tables.TableName;
import org.apache.kafka.connect.data.Struct;

/**
 * A stream that also returns Debezium's own records: change envelopes, snapshot notifications and
 * heartbeats, as {@link DebeziumSettings} configures them.
 */
public interface DebeziumStream extends ChangeStream {
  /** Returns the position of a change, given its {@code source} field. */
  LogPosition position(Struct source);

  /** Returns the table of a change, given its {@code source} field. */
  default TableName table(Struct source) {
    return new TableName(source.getString("db"), source.getString("table"));
  }
}
