package io.byssus.runtime.kafka;

import io.byssus.runtime.LibraryField;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.internals.Sender;
import org.apache.kafka.clients.producer.internals.TransactionManager;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.Serializer;

/**
 * Runs transactions that a consumer group fences, and corrects three ways in which Kafka's
 * transactional producer can wait forever.
 */
public final class TransactionalProducer extends KafkaProducer<byte[], byte[]> {
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  private static final LibraryField TRANSACTIONS = field("transactionManager");
  private static final LibraryField SENDER = field("sender");
  private static final LibraryField MAX_BLOCK_MILLIS = field("maxBlockTimeMs");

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
   * Commits the offsets by topic name. Kafka's method would add their topics to the producer's
   * metadata, and commit by topic id. It would then retry the id of a topic that was created again
   * forever, and its metadata requests could make a broker create a deleted topic.
   */
  @Override
  public void sendOffsetsToTransaction(
      Map<TopicPartition, OffsetAndMetadata> offsets, ConsumerGroupMetadata group) {
    if (!offsets.isEmpty()
        && TRANSACTIONS.get(this).orElse(null) instanceof TransactionManager transactions
        && SENDER.get(this).orElse(null) instanceof Sender sender
        && MAX_BLOCK_MILLIS.get(this).orElse(null) instanceof Long timeout) {
      // Without offsets, this only checks the group and the producer's state.
      super.sendOffsetsToTransaction(Map.of(), group);
      var result = transactions.sendOffsetsToTransaction(offsets, group);
      sender.wakeup();
      result.await(timeout, TimeUnit.MILLISECONDS, "Kafka did not accept the offsets in time.");
    } else {
      super.sendOffsetsToTransaction(offsets, group);
    }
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

  private static LibraryField field(String name) {
    return new LibraryField(KafkaProducer.class, name);
  }
}
