package io.byssus.runtime.kafka;

import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.Serializer;

/**
 * A producer whose {@link #close()} has a deadline. Kafka's producer retries a transactional
 * request forever, for example the commit of an offset in a deleted topic, and waits for it when it
 * is closed. The deadline loses nothing, because an open transaction is aborted in either case.
 */
final class TransactionalProducer extends KafkaProducer<byte[], byte[]> {
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  TransactionalProducer(Map<String, Object> settings, Serializer<byte[]> values) {
    super(settings, new ByteArraySerializer(), values);
  }

  @Override
  public void close() {
    close(CLOSE_TIMEOUT);
  }
}
