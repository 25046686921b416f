package io.byssus.engine;

import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.kafka.KafkaClients;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;

/**
 * Opens the consumers of one member of a consumer group, one at a time, for a {@link ServiceLoop}.
 * {@link #wakeup} is thread-safe.
 */
public final class GroupMember {
  private final KafkaClients kafka;
  private final String clientId;
  private final Map<String, Object> settings;
  private volatile Consumer<byte[], byte[]> current;

  /** A member that has no consumer yet. */
  public GroupMember(
      KafkaClients kafka,
      String group,
      String clientId,
      Class<? extends ConsumerPartitionAssignor> assignor) {
    this.kafka = kafka;
    this.clientId = clientId;
    this.settings = new HashMap<>(kafka.memberSettings());
    settings.putAll(
        Map.ofEntries(
            Map.entry("group.id", group),
            Map.entry("partition.assignment.strategy", assignor.getName()),
            Map.entry("max.poll.records", 2_000),
            Map.entry("max.partition.fetch.bytes", 512 * 1024)));
  }

  /** Changes a setting of the consumers that are opened afterwards. */
  public GroupMember with(String setting, Object value) {
    settings.put(setting, value);
    return this;
  }

  /** Opens a consumer, which the caller closes. */
  public Consumer<byte[], byte[]> open() {
    current = kafka.consumer(clientId, settings);
    return current;
  }

  /** Ends a blocking call of the consumer that was opened last. */
  public void wakeup() {
    Consumer<byte[], byte[]> consumer = current;
    if (consumer != null) {
      consumer.wakeup();
    }
  }
}
