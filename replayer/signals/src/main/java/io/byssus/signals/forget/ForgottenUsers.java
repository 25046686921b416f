package io.byssus.signals.forget;

import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.TopicReader;
import io.byssus.runtime.kafka.Topics;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;

/**
 * A replayer's copy of the compacted topic {@code <cluster>.forgotten-users}. A record's key is a
 * user, and its value the time up to which the user's events do not count, as decimal milliseconds.
 *
 * <p>That time is at least {@link #MAX_AGE} after the record was stored, and the copy with which an
 * event is processed was at most that old when the event was fetched. So no event that is fetched
 * after that time gives a forgotten result, and a result that is deleted then stays deleted.
 * Thread-safe.
 */
public final class ForgottenUsers {
  /** How old the copy may be when an event is fetched. */
  public static final Duration MAX_AGE = Duration.ofSeconds(1);

  private final Map<String, Request> requests = new ConcurrentHashMap<>();
  private volatile long readAtNanos = System.nanoTime() - MAX_AGE.toNanos();
  private volatile long end;

  /** The latest request to forget a user, and its offset in the topic. */
  public record Request(String user, long untilMs, long offset) {}

  /** The topic's only partition. The first request creates it. */
  public static TopicPartition partition(String clusterName) {
    return new TopicPartition(clusterName + ".forgotten-users", 0);
  }

  private boolean isYoungerThan(Duration age, long atNanos) {
    return atNanos - readAtNanos < age.toNanos();
  }

  /**
   * Reads new requests, unless the copy is younger than {@code age}.
   *
   * @throws org.apache.kafka.common.KafkaException if the topic cannot be read
   */
  public void refresh(Duration age, KafkaClients kafka, Topics topics, String clusterName) {
    refresh(age, System.nanoTime(), kafka, topics, clusterName);
  }

  /**
   * Reads new requests, unless the copy was younger than {@code age} at a past time. However slow
   * Kafka is, one read satisfies all callers with earlier times.
   *
   * @return whether it has waited for a read
   */
  public boolean refresh(
      Duration age, long atNanos, KafkaClients kafka, Topics topics, String clusterName) {
    if (isYoungerThan(age, atNanos)) {
      return false;
    }
    synchronized (this) {
      if (!isYoungerThan(age, atNanos)) {
        read(kafka, topics, clusterName);
      }
    }
    return true;
  }

  private void read(KafkaClients kafka, Topics topics, String clusterName) {
    long startNanos = System.nanoTime();
    TopicPartition list = partition(clusterName);
    boolean exists = end > 0 || topics.describe(list.topic()).isPresent();
    long newEnd = exists ? topics.ends(List.of(list)).get(list) : 0;
    if (newEnd > end) {
      try (var reader = new TopicReader(kafka, "byssus-forgotten")) {
        reader.read(
            list,
            end,
            newEnd,
            record -> {
              String user = new String(record.key(), StandardCharsets.UTF_8);
              long untilMs = Long.parseLong(new String(record.value(), StandardCharsets.UTF_8));
              requests.put(
                  user, new Request(user, Math.max(untilMs, untilMs(user)), record.offset()));
            });
      }
      end = newEnd;
    }
    readAtNanos = startNanos;
  }

  /** Up to which time a user's events do not count; {@link Long#MIN_VALUE} if all count. */
  public long untilMs(String user) {
    Request request = requests.get(user);
    return request == null ? Long.MIN_VALUE : request.untilMs();
  }

  /** The latest request to forget a user. */
  public Optional<Request> request(String user) {
    return Optional.ofNullable(requests.get(user));
  }

  /** The offset after the last request that was read. */
  public long end() {
    return end;
  }

  /** The requests from an offset on, in the order of their offsets. */
  public synchronized List<Request> from(long offset) {
    return requests.values().stream()
        .filter(request -> request.offset() >= offset)
        .sorted(Comparator.comparingLong(Request::offset))
        .toList();
  }
}
