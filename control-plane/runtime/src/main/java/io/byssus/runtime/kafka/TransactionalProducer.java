package io.byssus.runtime.kafka;

import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.Serializer;

/** Corrects two ways in which Kafka's transactional producer can wait forever. */
final class TransactionalProducer extends KafkaProducer<byte[], byte[]> {
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  TransactionalProducer(Map<String, Object> settings, Serializer<byte[]> values) {
    super(settings, new ByteArraySerializer(), values);
  }

  /**
   * Kafka's sender thread checks for unsent records, and only then takes the next request. If the
   * caller sends and commits in between, the transaction ends without those records. They then
   * belong to no transaction, and block all later ones.
   */
  @Override
  public void commitTransaction() {
    flush();
    super.commitTransaction();
  }

  /**
   * Kafka retries a transactional request forever, for example the commit of an offset in a deleted
   * topic. The deadline loses nothing, because an open transaction is aborted in either case.
   */
  @Override
  public void close() {
    close(CLOSE_TIMEOUT);
  }
}
