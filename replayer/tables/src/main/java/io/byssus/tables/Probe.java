package io.byssus.tables;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Enums;
import io.byssus.keys.TableName;
import io.byssus.proto.kv.v1.ResultCondition.Code;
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
   * @param hold the kind of {@code heldBy}. Capture returns a code that needs an operator only
   *     after it has read the log up to its end, so that a wait can fail with it
   */
  public record Response(String id, String heldBy, List<String> positions, Code hold) {
    /** Release 5 sends no code. */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static Response decode(JsonNode json) {
      List<String> positions = new ArrayList<>();
      json.required("positions").forEach(position -> positions.add(position.asText()));
      Code hold =
          Enums.getIfPresent(Code.class, json.path("hold").asText()).or(Code.CODE_UNSPECIFIED);
      return new Response(
          json.required("id").asText(), json.required("heldBy").asText(), positions, hold);
    }
  }

  /** The record that sends this probe to a source. */
  public ProducerRecord<byte[], byte[]> record(ChangeTopics source) {
    return new ProducerRecord<>(source.probes(), 0, null, CaptureJson.write(this));
  }

  /**
   * The final response.
   *
   * @param newColumn whether whole rows can still lack a new column
   */
  public Response complete(List<String> positions, boolean newColumn) {
    return new Response(id, "", positions, newColumn ? Code.NEW_COLUMN : Code.CODE_UNSPECIFIED);
  }

  /** An interim response of a source that continues without an operator. */
  public Response held(String reason) {
    return held(Code.BEHIND, reason);
  }

  /** An interim response, which names the obstacle. */
  public Response held(Code code, String reason) {
    return new Response(id, reason, List.of(), code);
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
