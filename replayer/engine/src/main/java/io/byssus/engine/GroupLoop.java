package io.byssus.engine;

import com.google.common.io.Closer;
import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.kafka.KafkaClients;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;

/**
 * Runs one member of a consumer group. After a failure, such as a fenced commit, the member leaves
 * the group, backs off, and joins again with a new consumer and a new {@link Session}.
 */
public final class GroupLoop {
  private final KafkaClients kafka;
  private final String name;
  private final Map<String, Object> settings;
  private ServiceLoop loop;
  private volatile Consumer<byte[], byte[]> current;

  /** The work of one consumer. Only the loop's thread calls it. */
  public interface Session extends ConsumerRebalanceListener {
    /** The topics to subscribe to. If there are none yet, it pauses, and is asked again. */
    Set<String> topics();

    /** Polls the consumer, and handles the result. */
    void step() throws ExecutionException, InterruptedException;

    /** Follows the last step if that has succeeded. A closing consumer sends no heartbeats. */
    default void finish() {}
  }

  /** Opens the session of each consumer. */
  public interface Sessions {
    /**
     * Opens a session.
     *
     * @param clients is closed after the consumer, which revokes its partitions while it closes
     */
    Session open(Consumer<byte[], byte[]> consumer, Closer clients);
  }

  /**
   * A member that has no consumer yet.
   *
   * @param name of its thread and its consumers
   */
  public GroupLoop(
      KafkaClients kafka,
      String group,
      String name,
      Class<? extends ConsumerPartitionAssignor> assignor) {
    this.kafka = kafka;
    this.name = name;
    this.settings = new HashMap<>(kafka.memberSettings());
    settings.put("group.id", group);
    settings.put("partition.assignment.strategy", assignor.getName());
    settings.put("max.poll.records", 2_000);
    settings.put("max.partition.fetch.bytes", 512 * 1024);
  }

  /** Changes a setting of the consumers. */
  public GroupLoop with(String setting, Object value) {
    settings.put(setting, value);
    return this;
  }

  /** Returns the loop, which is not started. Closing it ends a blocking call of the consumer. */
  public ServiceLoop build(Sessions sessions) {
    return build(sessions, UnaryOperator.identity());
  }

  /** Like {@link #build(Sessions)}, with other settings of the loop. */
  public ServiceLoop build(Sessions sessions, UnaryOperator<ServiceLoop.Builder> adjust) {
    ServiceLoop.Builder usual =
        ServiceLoop.named(name)
            .backoff(Duration.ofMillis(100), Duration.ofSeconds(10))
            .unblockWith(this::wakeup);
    loop = adjust.apply(usual).build(() -> run(sessions));
    return loop;
  }

  /** Opens a consumer, for a job that runs on the caller's thread. The caller closes it. */
  public Consumer<byte[], byte[]> open() {
    current = kafka.consumer(name, settings);
    return current;
  }

  /** Ends a blocking call of the last consumer. Any thread may call it. */
  public void wakeup() {
    Consumer<byte[], byte[]> consumer = current;
    if (consumer != null) {
      consumer.wakeup();
    }
  }

  private void run(Sessions sessions) throws ExecutionException, InterruptedException, IOException {
    try (Closer clients = Closer.create();
        Consumer<byte[], byte[]> consumer = open()) {
      Session session = sessions.open(consumer, clients);
      Set<String> subscribed = Set.of();
      while (loop.isOpen()) {
        Set<String> topics = session.topics();
        if (topics.isEmpty()) {
          continue;
        }
        if (!topics.equals(subscribed)) {
          consumer.subscribe(topics, session);
          subscribed = topics;
        }
        session.step();
      }
      session.finish();
    }
  }
}
