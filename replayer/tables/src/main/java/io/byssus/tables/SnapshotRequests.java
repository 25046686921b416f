package io.byssus.tables;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.runtime.kafka.KafkaClients;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Asks change sources for snapshots. Connects for each request: they are rare. */
public final class SnapshotRequests {
  private static final int LIMIT_MILLIS = 8_000;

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
    Map<String, Object> settings =
        kafka.with(
            Map.of(
                "client.id",
                "byssus-snapshots",
                "request.timeout.ms",
                LIMIT_MILLIS / 2,
                "default.api.timeout.ms",
                LIMIT_MILLIS));
    TopicPartition requests = new TopicPartition(topics.requests(), 0);
    try (Admin admin = Admin.create(settings)) {
      // A producer would have the topic made, of whatever kind.
      admin.listOffsets(Map.of(requests, OffsetSpec.latest())).all().get();
      return write(requests, added);
    } catch (ExecutionException e) {
      boolean missing = e.getCause() instanceof UnknownTopicOrPartitionException;
      throw new ByssusException(
          ErrorCode.LOG_UNAVAILABLE,
          missing
              ? "the change source has not begun yet; 'byssus describe' shows how it stands"
              : "the request was not stored: " + e.getCause().getMessage(),
          e);
    }
  }

  private long write(TopicPartition requests, List<SnapshotRequest> added)
      throws ExecutionException, InterruptedException {
    Map<String, Object> settings =
        kafka.with(
            Map.of(
                "client.id",
                "byssus-snapshots",
                "acks",
                "all",
                "max.block.ms",
                LIMIT_MILLIS,
                "request.timeout.ms",
                LIMIT_MILLIS / 2,
                "delivery.timeout.ms",
                LIMIT_MILLIS));
    var bytes = new ByteArraySerializer();
    try (var producer = new KafkaProducer<>(settings, bytes, bytes)) {
      long offset = -1;
      for (SnapshotRequest request : added) {
        offset =
            producer
                .send(
                    new ProducerRecord<>(
                        requests.topic(), requests.partition(), null, request.toJson()))
                .get()
                .offset();
      }
      return offset;
    }
  }
}
