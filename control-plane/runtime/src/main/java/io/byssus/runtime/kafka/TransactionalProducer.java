package io.byssus.runtime.kafka;

import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.Serializer;

/**
 * Runs transactions that a consumer group fences, and corrects two ways in which Kafka's
 * transactional producer can wait forever.
 */
public final class TransactionalProducer extends KafkaProducer<byte[], byte[]> {
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  TransactionalProducer(Map<String, Object> settings, Serializer<byte[]> values) {
    super(settings, new ByteArraySerializer(), values);
  }

  /**
   * Commits some writes in one transaction.
   *
   * @throws CommitFailedException if the group rejects the offsets among the writes. The
   *     transaction is then aborted; after any other failure, the caller must close the producer
   */
  public void inTransaction(Runnable writes) {
    beginTransaction();
    try {
      writes.run();
    } catch (CommitFailedException e) {
      abortTransaction();
      throw e;
    }
    commitTransaction();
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
