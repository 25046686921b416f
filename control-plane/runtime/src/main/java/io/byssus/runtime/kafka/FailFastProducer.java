package io.byssus.runtime.kafka;

import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.Serializer;

/**
 * A producer whose {@link #send(ProducerRecord)} throws if it has blocked until its timeout, for
 * example because the topic is missing. Kafka's producer returns a failed future instead, so a
 * caller that sends many records before it checks any would wait that long for each.
 */
final class FailFastProducer extends KafkaProducer<byte[], byte[]> {
  FailFastProducer(Map<String, Object> settings, Serializer<byte[]> values) {
    super(settings, new ByteArraySerializer(), values);
  }

  @Override
  public Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record) {
    Future<RecordMetadata> sent = super.send(record);
    if (sent.isDone()) {
      try {
        Topics.get(sent, "write to topic " + record.topic());
      } catch (KafkaException e) {
        // The caller finds any other failure in the future.
        if (e.getCause() instanceof TimeoutException) {
          throw e;
        }
      }
    }
    return sent;
  }
}
