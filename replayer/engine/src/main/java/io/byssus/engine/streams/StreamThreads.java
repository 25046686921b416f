package io.byssus.engine.streams;

import io.byssus.runtime.FaultPoint;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.streams.KafkaStreams;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds and removes the threads of a running application, as {@link ExtraThreads} decides.
 * Thread-safe, but {@link #adjust} is for one thread.
 */
final class StreamThreads implements AutoCloseable {
  /** The setting through which the application's consumers receive the instance. */
  static final String SETTING = "stream.threads";

  private static final Logger log = LoggerFactory.getLogger(StreamThreads.class);
  private static final Duration REMOVE_TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_PLANTED_THREADS = 3;

  /** A planted fault applies here whatever its period is. */
  private static final long BEFORE_FIRST_CHECK = -1;

  private final String name;
  private final ExtraThreads.Share share;
  private final Map<Object, Integer> backlogs = new ConcurrentHashMap<>();
  private volatile int wanted = 1;
  private long checks;

  /** Null until a thread is added. Unlike the metadata, it omits threads that are ending. */
  private Metric alive;

  StreamThreads(String name, ExtraThreads extra) {
    this.name = name;
    this.share = extra.join();
  }

  /** Sets the number of a consumer's partitions that have a backlog. */
  void report(Object consumer, int partitions) {
    if (partitions == 0) {
      backlogs.remove(consumer);
    } else {
      backlogs.put(consumer, partitions);
    }
  }

  /** The number of threads that the application has, or is about to have. */
  int count() {
    return wanted;
  }

  /** Has the next {@link #adjust} remove all threads but one. */
  void release() {
    share.release();
  }

  /** Call it twice a second, unless the application is rebalancing. Blocks while threads end. */
  void adjust(KafkaStreams streams) {
    int before = wanted;
    if (FaultPoint.THREAD_CHURN.isPlantedAt(checks++)) {
      wanted = before == 1 ? MAX_PLANTED_THREADS : before - 1;
    } else if (!FaultPoint.THREAD_CHURN.isPlantedAt(BEFORE_FIRST_CHECK)) {
      wanted = share.update(laggingTasks(streams));
    }
    if (wanted != before) {
      log.info("Changing the number of threads: application={} threads={}", name, wanted);
      alive = alive == null ? aliveThreads(streams) : alive;
    }
    if (alive == null) {
      return;
    }
    // Kafka Streams replaces a thread that fails while it is removed, so the count is read again.
    int surplus = (Integer) alive.metricValue() - wanted;
    try {
      for (int i = 0; i < Math.abs(surplus); i++) {
        if ((surplus > 0 ? streams.removeStreamThread(REMOVE_TIMEOUT) : streams.addStreamThread())
            .isEmpty()) {
          return;
        }
      }
    } catch (TimeoutException e) {
      log.warn("A thread of {} is still ending after {} s", name, REMOVE_TIMEOUT.toSeconds());
    }
  }

  /** A task can read several partitions, but runs in one thread. */
  private int laggingTasks(KafkaStreams streams) {
    int partitions = backlogs.values().stream().mapToInt(Integer::intValue).sum();
    return partitions <= 1
        ? partitions
        : Math.min(
            partitions,
            streams.metadataForLocalThreads().stream().mapToInt(t -> t.activeTasks().size()).sum());
  }

  private static Metric aliveThreads(KafkaStreams streams) {
    return streams.metrics().values().stream()
        .filter(metric -> metric.metricName().name().equals("alive-stream-threads"))
        .findFirst()
        .orElseThrow();
  }

  @Override
  public void close() {
    share.close();
  }
}
