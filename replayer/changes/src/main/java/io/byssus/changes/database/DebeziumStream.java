package io.byssus.changes.database;

import org.apache.kafka.connect.data.Struct;

/** A stream that also returns Debezium's own records: change envelopes and heartbeats. */
public interface DebeziumStream extends ChangeStream {

  /** The prefix of Debezium's heartbeat topic, which is never written to Kafka. */
  String HEARTBEATS = "__heartbeats";

  /** Returns the position of a change, given its {@code source} field. */
  LogPosition position(Struct source);
}
