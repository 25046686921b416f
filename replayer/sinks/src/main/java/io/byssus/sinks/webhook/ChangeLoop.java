package io.byssus.sinks.webhook;

import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.sinks.delivery.DeliveryQueue;
import io.byssus.sinks.delivery.ReadPosition;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.TopicPartition;

/** Reads the trackers' outputs at the positions that a {@link DeliveryQueue} names. */
final class ChangeLoop implements AutoCloseable {
  private static final Duration POLL = Duration.ofSeconds(1);

  /** While a partition is full, its position is checked this often. */
  private static final Duration BUSY_POLL = Duration.ofMillis(20);

  private static final Map<String, Object> SETTINGS =
      Map.of(
          "max.poll.records", 500,
          "max.partition.fetch.bytes", 256 * 1024,
          // A partition that resumes waits for the fetch of the idle ones.
          "fetch.max.wait.ms", 250);

  private final SenderPlan plan;
  private final DeliveryQueue queue;
  private final KafkaClients kafka;
  private final Runnable read;
  private final ServiceLoop loop;
  private volatile long lag;

  /**
   * Does not start yet.
   *
   * @param read called after changes were added to the queue
   */
  ChangeLoop(SenderPlan plan, DeliveryQueue queue, KafkaClients kafka, Runnable read) {
    this.plan = plan;
    this.queue = queue;
    this.kafka = kafka;
    this.read = read;
    // A step ends within a poll. An interrupt would make the consumer's close fail.
    this.loop = ServiceLoop.named(plan.group() + "-reader").unblockWith(() -> {}).build(this::run);
  }

  void start() {
    loop.start();
  }

  /** Ends a pause in which no partition could be read. */
  void wakeUp() {
    loop.wakeUp();
  }

  String problem() {
    return loop.lastError();
  }

  /** The offsets that are not read yet. */
  long lag() {
    return lag;
  }

  private void run() {
    try (Consumer<byte[], byte[]> consumer = kafka.consumer(plan.group() + "-reader", SETTINGS)) {
      while (loop.isOpen()) {
        step(consumer);
        loop.succeeded();
      }
    }
  }

  private void step(Consumer<byte[], byte[]> consumer) {
    Map<Integer, ReadPosition> positions = queue.positions();
    Map<TopicPartition, ReadPosition> wanted = new HashMap<>();
    positions.forEach(
        (number, at) ->
            wanted.put(new TopicPartition(plan.names().changes(at.generation()), number), at));
    Set<Integer> full = queue.fullPartitions();
    // A full partition stays assigned, so that it keeps its fetched records and its lag.
    Set<TopicPartition> paused = new HashSet<>(consumer.assignment());
    paused.removeIf(it -> !full.contains(it.partition()) || wanted.containsKey(it));
    Set<TopicPartition> all = new HashSet<>(paused);
    all.addAll(wanted.keySet());
    Set<TopicPartition> before = Set.copyOf(consumer.assignment());
    if (!all.equals(before)) {
      consumer.assign(all);
    }
    wanted.forEach(
        (partition, at) -> {
          if (!before.contains(partition) || consumer.position(partition) != at.offset()) {
            consumer.seek(partition, at.offset());
          }
        });
    consumer.pause(paused);
    consumer.resume(wanted.keySet());
    lag = all.stream().mapToLong(partition -> consumer.currentLag(partition).orElse(0)).sum();
    if (wanted.isEmpty()) {
      loop.pause(POLL);
      return;
    }
    ConsumerRecords<byte[], byte[]> records = consumer.poll(full.isEmpty() ? POLL : BUSY_POLL);
    wanted.forEach(
        (partition, at) ->
            queue.read(
                partition.partition(),
                at,
                records.records(partition).stream().map(WebhookFormat::read).toList(),
                consumer.position(partition)));
    read.run();
  }

  @Override
  public void close() {
    loop.close();
  }
}
