package io.byssus.bench.stage;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** A topic of events of web users, each with the next number. Thread-safe. */
public final class EventTopic implements AutoCloseable {
  /** Its name. */
  public static final String NAME = "requests";

  /** When all events happened. */
  public static final String TIME = "2023-11-14T22:13:20.000Z";

  static final int PARTITIONS = 4;
  private static final int USERS = 10_000;

  private final KafkaProducer<byte[], byte[]> producer;
  private long count;

  /** Creates the topic. */
  public EventTopic(String bootstrap) throws ExecutionException, InterruptedException {
    create(bootstrap, NAME);
    var bytes = new ByteArraySerializer();
    producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", bootstrap, "linger.ms", 2, "batch.size", 1 << 17),
            bytes,
            bytes);
  }

  /** Creates a topic with as many partitions. */
  public static void create(String bootstrap, String topic)
      throws ExecutionException, InterruptedException {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
      admin
          .createTopics(List.of(new NewTopic(topic, Optional.of(PARTITIONS), Optional.empty())))
          .all()
          .get();
      Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
      for (int p = 0; p < PARTITIONS; p++) {
        ends.put(new TopicPartition(topic, p), OffsetSpec.latest());
      }
      // It answers before the broker hosts it, and the first records would be lost.
      admin.listOffsets(ends).all().get();
    }
  }

  /** Whose the event of a number is. */
  public static String user(long number) {
    return "visitor-" + number % USERS;
  }

  /** Writes events; returns the number of the last when all are stored. */
  public long write(int events) throws ExecutionException, InterruptedException {
    Future<RecordMetadata> last = null;
    long number = 0;
    for (int i = 0; i < events; i++) {
      synchronized (this) {
        number = count++;
      }
      last = producer.send(new ProducerRecord<>(NAME, event(number)));
    }
    producer.flush();
    if (last != null) {
      last.get();
    }
    return number;
  }

  /** How many events there are. */
  public synchronized long count() {
    return count;
  }

  private static byte[] event(long number) {
    return ("{\"user\":\""
            + user(number)
            + "\",\"time\":\""
            + TIME
            + "\",\"id\":"
            + number
            + ",\"status\":200,\"url\":\"/history/apollo/apollo-13.html\",\"bytes\":6245}")
        .getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public void close() {
    producer.close();
  }
}
