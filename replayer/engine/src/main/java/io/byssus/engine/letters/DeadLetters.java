package io.byssus.engine.letters;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Keeps the records that cannot be read or written, for people to look at. Thread-safe. */
public interface DeadLetters extends AutoCloseable {
  /**
   * Keeps a record.
   *
   * @param why names what is wrong with it
   * @return completes when it is durable
   */
  CompletableFuture<Void> append(ConsumerRecord<byte[], byte[]> record, String why);

  @Override
  void close();
}
