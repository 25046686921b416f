package io.byssus.changes.commits;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.byssus.tables.TableName;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests that capture report when the topics of some tables contain everything that the database
 * has committed so far. A dispatcher repeats it until it is complete.
 *
 * @param id random, and equal in all repetitions
 */
public record Probe(String id, List<TableName> tables) {
  private static final Logger log = LoggerFactory.getLogger(Probe.class);
  private static final ObjectMapper JSON =
      new ObjectMapper()
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);

  public Probe {
    tables = List.copyOf(tables);
  }

  /**
   * Capture's response.
   *
   * @param heldBy why the probe is incomplete; empty if it is complete
   * @param positions the end of the database's log in each notation. A complete response has none
   *     if the source is not a SQL database.
   */
  public record Response(String id, String heldBy, List<String> positions) {}

  /** The final response. */
  public Response complete(List<String> positions) {
    return new Response(id, "", positions);
  }

  /** An interim response, which names the obstacle. */
  public Response held(String reason) {
    return new Response(id, reason, List.of());
  }

  /** The JSON of a probe or a response. */
  public static byte[] encode(Record message) {
    try {
      return JSON.writeValueAsBytes(message);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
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
          Optional.ofNullable(JSON.readValue(record.value(), type)).ifPresent(messages::add);
        }
      } catch (IOException e) {
        log.warn("Skipping an invalid record in {} at offset {}", record.topic(), record.offset());
      }
    }
    return messages;
  }
}
