package io.byssus.changes.source;

import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.Cut;
import io.byssus.tables.Probe;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;

/**
 * Reads the probes that arrive after its start. Dispatchers repeat earlier ones. For one thread.
 */
final class ProbeReader implements AutoCloseable {
  private final Consumer<byte[], byte[]> consumer;

  /** Takes ownership of the consumer. */
  ProbeReader(Consumer<byte[], byte[]> consumer, String topic) {
    this.consumer = consumer;
    consumer.assign(Topics.partitions(topic, 1));
    consumer.seekToEnd(consumer.assignment());
  }

  /**
   * Returns the new probes without waiting, and passes on the topics for which cuts are requested.
   */
  List<Probe> poll(java.util.function.Consumer<String> cuts) {
    ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ZERO);
    records.forEach(record -> Cut.requested(record).forEach(cuts));
    return Probe.decode(records, Probe.class);
  }

  @Override
  public void close() {
    consumer.close(CloseOptions.timeout(Duration.ZERO));
  }
}
