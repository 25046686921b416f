package io.byssus.spark.kafka;

import io.byssus.clustermap.Threads;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.KafkaConsumer;

/**
 * Consumers that wait for the next task of this executor: a new one costs some milliseconds and a
 * login. Kept apart by their settings, as a consumer that reads uncommitted records would fail a
 * query that wants committed ones without a word.
 */
final class ConsumerPool {
  private static final int MOST = 64;
  private static final long IDLE_MILLIS = 60_000;

  /** Of this JVM; last, as it uses what stands above. */
  static final ConsumerPool SHARED = new ConsumerPool();

  private final Deque<Idle> idle = new ArrayDeque<>();

  private record Idle(
      Map<String, Object> settings, KafkaConsumer<byte[], byte[]> consumer, long since) {}

  private ConsumerPool() {
    var unused =
        Threads.scheduler("byssus-kafka-consumers", 1)
            .scheduleWithFixedDelay(
                () -> close(expired(System.nanoTime())),
                IDLE_MILLIS,
                IDLE_MILLIS,
                TimeUnit.MILLISECONDS);
  }

  KafkaConsumer<byte[], byte[]> take(Map<String, Object> settings) {
    synchronized (idle) {
      for (Iterator<Idle> all = idle.iterator(); all.hasNext(); ) {
        Idle one = all.next();
        if (one.settings.equals(settings)) {
          all.remove();
          return one.consumer;
        }
      }
    }
    return KafkaClients.consumer(settings);
  }

  /** Takes back a consumer that did all it was asked to do; any other is closed. */
  void giveBack(Map<String, Object> settings, KafkaConsumer<byte[], byte[]> consumer) {
    consumer.unsubscribe();
    List<Idle> surplus = new ArrayList<>();
    synchronized (idle) {
      idle.addFirst(new Idle(settings, consumer, System.nanoTime()));
      while (idle.size() > MOST) {
        surplus.add(idle.removeLast());
      }
    }
    close(surplus);
  }

  private List<Idle> expired(long now) {
    List<Idle> expired = new ArrayList<>();
    synchronized (idle) {
      while (!idle.isEmpty() && now - idle.peekLast().since > IDLE_MILLIS * 1_000_000) {
        expired.add(idle.removeLast());
      }
    }
    return expired;
  }

  private static void close(List<Idle> consumers) {
    consumers.forEach(one -> close(one.consumer));
  }

  /** Ends a consumer at once. Its successor is missing in the client that Spark brings. */
  @SuppressWarnings("deprecation")
  static void close(KafkaConsumer<byte[], byte[]> consumer) {
    consumer.close(Duration.ZERO);
  }
}
