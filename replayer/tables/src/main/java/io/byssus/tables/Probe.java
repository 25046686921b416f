package io.byssus.tables;

import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests that capture report when the topics of some tables contain everything that the database
 * has committed so far. Its sender repeats it until it is complete. During a first snapshot,
 * capture copies those tables before the others.
 *
 * @param id random, and equal in all repetitions
 * @param passive whether capture must leave an idle database idle, and so may miss commits that are
 *     not yet durable
 */
public record Probe(String id, List<Table> tables, boolean passive) {
  /** Begins the {@link Response#heldBy} of a source that is catching up. */
  public static final String BEHIND = "it has not read the database's log";

  /** Begins the {@link Response#heldBy} of a source that is taking a snapshot. */
  public static final String REREADING = "it must read rows";

  private static final Logger log = LoggerFactory.getLogger(Probe.class);

  public Probe {
    tables = List.copyOf(tables);
  }

  /** A table, and the columns that must be current. */
  public record Table(TableName name, ColumnUse use) {}

  /**
   * Capture's response.
   *
   * @param heldBy why the probe is incomplete; empty if it is complete
   * @param positions the end of the database's log in each notation. A complete response has none
   *     if the source is not a SQL database.
   */
  public record Response(String id, String heldBy, List<String> positions) {}

  /** The record that sends this probe to a source. */
  public ProducerRecord<byte[], byte[]> record(ChangeTopics source) {
    return new ProducerRecord<>(source.probes(), 0, null, CaptureJson.write(this));
  }

  /** The final response. */
  public Response complete(List<String> positions) {
    return new Response(id, "", positions);
  }

  /** An interim response, which names the obstacle. */
  public Response held(String reason) {
    return new Response(id, reason, List.of());
  }

  /**
   * The probes or responses among some records. Records that only store a position are empty, and
   * requests for cuts have a key.
   */
  public static <T> List<T> decode(ConsumerRecords<byte[], byte[]> records, Class<T> type) {
    List<T> messages = new ArrayList<>();
    for (ConsumerRecord<byte[], byte[]> record : records) {
      try {
        if (record.key() == null && record.serializedValueSize() > 0) {
          Optional.ofNullable(CaptureJson.read(record.value(), type)).ifPresent(messages::add);
        }
      } catch (UncheckedIOException e) {
        log.warn("Skipping an invalid record in {} at offset {}", record.topic(), record.offset());
      }
    }
    return messages;
  }
}
