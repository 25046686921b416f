package io.byssus.runtime.kafka;

import io.byssus.runtime.LibraryField;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.clients.producer.internals.ProducerMetadata;
import org.apache.kafka.common.errors.InterruptException;

/**
 * One user's handle on a producer that a process shares among all users with equal settings. It is
 * for small records that may be written twice. Not thread-safe.
 *
 * <p>The producer is not idempotent, because an idempotent one has errors after which it fails for
 * all its users. It keeps the order of records by sending one request at a time to each broker.
 */
public final class SharedProducer implements AutoCloseable {
  private static final Map<String, Object> SETTINGS =
      Map.of("enable.idempotence", false, "max.in.flight.requests.per.connection", 1);

  private static final LibraryField METADATA = new LibraryField(KafkaProducer.class, "metadata");

  private record Key(KafkaClients kafka, Duration timeout) {}

  /** Every user has waited for its records before the producer is closed. */
  private static final SharedClients<Key, KafkaProducer<byte[], byte[]>> CLIENTS =
      new SharedClients<>(
          key -> key.kafka().producer("byssus-shared", key.timeout(), SETTINGS),
          producer -> producer.close(Duration.ZERO));

  private final Key key;
  private final KafkaProducer<byte[], byte[]> producer;
  private final Queue<Future<RecordMetadata>> inFlight = new ArrayDeque<>();
  private final Set<String> topics = new HashSet<>();
  private boolean closed;

  /** Opens a handle whose sends block and retry for {@code timeout} each. */
  public SharedProducer(KafkaClients kafka, Duration timeout) {
    key = new Key(kafka, timeout);
    producer = CLIENTS.acquire(key);
  }

  /** Like {@link KafkaProducer#send}. The callback delays all users, so it must not block. */
  public Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record, Callback callback) {
    if (closed) {
      throw new IllegalStateException("The producer is closed");
    }
    while (!inFlight.isEmpty() && inFlight.peek().isDone()) {
      inFlight.remove();
    }
    topics.add(record.topic());
    Future<RecordMetadata> sent = producer.send(record, callback);
    inFlight.add(sent);
    return sent;
  }

  /** Waits until this handle's records are written or have failed. */
  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    try {
      inFlight.forEach(SharedProducer::await);
    } finally {
      topics.forEach(this::forget);
      CLIENTS.release(key);
    }
  }

  private static void await(Future<RecordMetadata> sent) {
    try {
      sent.get();
    } catch (ExecutionException e) {
      // The callback has received the failure.
    } catch (InterruptedException e) {
      throw new InterruptException(e);
    }
  }

  /**
   * A producer requests a topic's metadata for five minutes after the last send. If the topic is
   * deleted meanwhile, each request logs a warning, or makes a broker create the topic again. The
   * producer adds a topic back if another user has records for it.
   */
  private void forget(String topic) {
    METADATA
        .get(producer)
        .ifPresent(found -> ((ProducerMetadata) found).retainTopic(topic, false, Long.MAX_VALUE));
  }
}
