package io.byssus.bench.stage;

import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Replication;
import io.byssus.runtime.kafka.Topics;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.LongFunction;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** A topic of events of web users, each with the next number. Thread-safe. */
public final class EventTopic implements AutoCloseable {
  /** Its name. */
  public static final String NAME = "requests";

  /** When all events happened. */
  public static final String TIME = "2023-11-14T22:13:20.000Z";

  static final int PARTITIONS = 4;
  private static final int USERS = 10_000;

  private final KafkaProducer<byte[], byte[]> producer;
  private final String name;
  private final LongFunction<String> events;
  private long count;
  private volatile Future<?> last = CompletableFuture.completedFuture(null);

  /** Creates the topic. */
  public EventTopic(String bootstrap) {
    this(bootstrap, NAME, EventTopic::event);
  }

  /** Creates another topic, for events that a function makes from their numbers. */
  EventTopic(String bootstrap, String name, LongFunction<String> events) {
    this.name = name;
    this.events = events;
    create(bootstrap, name);
    producer =
        new KafkaClients(bootstrap)
            .producer("bench-events", Map.of("linger.ms", 2, "batch.size", 1 << 17));
  }

  /** Creates an empty topic for the same events. */
  EventTopic copy(String bootstrap, String newName) {
    return new EventTopic(bootstrap, newName, events);
  }

  /** Creates a topic with as many partitions. */
  public static void create(String bootstrap, String topic) {
    try (Topics topics = new KafkaClients(bootstrap).topics("bench")) {
      topics.create(topic, PARTITIONS, Map.of(), Replication.BROKER_DEFAULT);
    }
  }

  /** Whose the event of a number is. */
  public static String user(long number) {
    return "visitor-" + number % USERS;
  }

  /** Writes events; returns the number of the last when all are stored. */
  public long write(int events) throws ExecutionException, InterruptedException {
    long number = send(events);
    flush();
    return number;
  }

  /** Sends events without waiting for Kafka; returns the number of the last. */
  public long send(int events) {
    long number = 0;
    for (int i = 0; i < events; i++) {
      synchronized (this) {
        number = count++;
      }
      last =
          producer.send(
              new ProducerRecord<>(
                  name, this.events.apply(number).getBytes(StandardCharsets.UTF_8)));
    }
    return number;
  }

  /** Waits until the events that were sent are stored. */
  public void flush() throws ExecutionException, InterruptedException {
    producer.flush();
    last.get();
  }

  /** How many events there are. */
  public synchronized long count() {
    return count;
  }

  static String event(long number) {
    return "{\"user\":\""
        + user(number)
        + "\",\"time\":\""
        + TIME
        + "\",\"id\":"
        + number
        + ",\"status\":200,\"url\":\"/history/apollo/apollo-13.html\",\"bytes\":6245}";
  }

  @Override
  public void close() {
    producer.close();
  }
}
