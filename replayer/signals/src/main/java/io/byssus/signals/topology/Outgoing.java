package io.byssus.signals.topology;

import io.byssus.keys.RowKey;
import io.byssus.tables.flow.DueTimes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.processor.StreamPartitioner;

/**
 * A record's value on its way, with the topic that it goes to.
 *
 * @param topic the topic; empty: to the next step of the topology
 * @param user whose it is; all results of a record must come from one partition, as their offsets
 *     are its versions; empty: nobody's
 * @param value null: a deletion
 */
@SuppressWarnings("ArrayRecordComponent") // Kafka's own form; it is only passed on.
record Outgoing(String topic, String user, byte[] value) {
  /** The first partition for what is nobody's. */
  @SuppressWarnings("removal") // StreamPartitioner has no other abstract method yet.
  static final StreamPartitioner<byte[], Outgoing> BY_USER =
      (topic, key, value, partitions) ->
          Optional.of(Set.of(value.user().isEmpty() ? 0 : partition(value.user(), partitions)));

  static final Serde<Outgoing> SERDE =
      Serdes.serdeFrom(
          (topic, outgoing) -> outgoing.value(),
          (topic, bytes) -> {
            throw new UnsupportedOperationException("output records cannot be deserialized");
          });

  /** A value for the {@link DueTimes} of an application. */
  static Outgoing dueTime(String application, byte[] timeMs) {
    return new Outgoing(DueTimes.topic(application), "", timeMs);
  }

  private static int partition(String user, int partitions) {
    return RowKey.of(List.of(user, "")).partition(partitions);
  }
}
