package io.byssus.tables;

import io.byssus.keys.TableName;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;

/** Asks change sources for snapshots. Connects for each request: they are rare. */
public final class SnapshotRequests {
  private static final Duration TIMEOUT = Duration.ofSeconds(8);

  private final KafkaClients kafka;

  /**
   * Requests by way of a Kafka.
   *
   * @param kafka where the change sources' topics are
   */
  public SnapshotRequests(KafkaClients kafka) {
    this.kafka = kafka;
  }

  /**
   * Returns the offset of the last request when all are stored.
   *
   * @throws ByssusException LOG_UNAVAILABLE
   */
  public long add(ChangeTopics topics, List<SnapshotRequest> added) throws InterruptedException {
    return connected(
        topics,
        all -> {
          // A producer would let the broker create the topic, with the broker's settings.
          if (all.describe(topics.requests()).isEmpty()) {
            throw new ByssusException(
                ErrorCode.LOG_UNAVAILABLE,
                "the change source has not started yet; 'byssus describe' shows its status");
          }
          return write(topics.requests(), added);
        });
  }

  /**
   * The tables that have a topic.
   *
   * @throws ByssusException LOG_UNAVAILABLE
   */
  public List<TableName> tables(ChangeTopics topics) throws InterruptedException {
    return connected(
        topics,
        all -> all.names().stream().flatMap(topic -> topics.table(topic).stream()).toList());
  }

  private <T> T connected(ChangeTopics topics, Function<Topics, T> work)
      throws InterruptedException {
    try (Topics all = kafka.topics(topics.cluster(), TIMEOUT)) {
      return work.apply(all);
    } catch (InterruptException e) {
      Thread.interrupted();
      throw (InterruptedException) new InterruptedException(e.getMessage()).initCause(e);
    } catch (KafkaException e) {
      throw new ByssusException(
          ErrorCode.LOG_UNAVAILABLE,
          "the snapshot request could not be written to Kafka: " + e.getMessage(),
          e);
    }
  }

  /** The record of a request, for a caller that has a producer and reads the source. */
  public static ProducerRecord<byte[], byte[]> record(String topic, SnapshotRequest request) {
    return new ProducerRecord<>(topic, 0, null, request.toJson());
  }

  private long write(String topic, List<SnapshotRequest> added) {
    try (var producer = kafka.producer("byssus-snapshots", TIMEOUT, Map.of())) {
      long offset = -1;
      for (SnapshotRequest request : added) {
        var sent = producer.send(record(topic, request));
        offset = Topics.get(sent, "write to topic " + topic).offset();
      }
      return offset;
    }
  }
}
