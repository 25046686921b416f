package io.byssus.changes.source;

import io.byssus.changes.commits.Probe;
import io.byssus.runtime.kafka.Topics;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;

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

  /** Returns the new probes without waiting. */
  List<Probe> poll() {
    return Probe.decode(consumer.poll(Duration.ZERO), Probe.class);
  }

  @Override
  public void close() {
    consumer.close(CloseOptions.timeout(Duration.ZERO));
  }
}
