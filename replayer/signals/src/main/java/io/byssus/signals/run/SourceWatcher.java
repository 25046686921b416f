package io.byssus.signals.run;

import io.byssus.runtime.kafka.Topics;
import io.byssus.signals.plan.NeededOffsets;
import io.byssus.signals.topology.SignalPlan;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import org.apache.kafka.common.Uuid;

/**
 * Detects that a source topic was deleted, created again or given more partitions. A running
 * consumer would find new partitions only after five minutes, and would keep its positions in a new
 * topic of the same name. Also records the {@link NeededOffsets} of idle partitions. For one
 * thread.
 */
final class SourceWatcher {
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Topics topics;
  private final NeededOffsets needed;
  private final Clock clock;

  /** How long the events of each topic have a part in results; no entry: forever. */
  private final Map<String, Duration> lifetimes = new HashMap<>();

  private final Map<String, Optional<Layout>> layouts = new HashMap<>();
  private long checkedNanos = System.nanoTime() - INTERVAL_NANOS;

  private record Layout(Uuid id, int partitions) {}

  SourceWatcher(Topics topics, SignalPlan plan, NeededOffsets needed, Clock clock) {
    this.topics = topics;
    this.needed = needed;
    this.clock = clock;
    plan.events().forEach(topic -> layouts.put(topic, layout(topic)));
    Set<String> forever = new HashSet<>();
    for (int i = 0; i < plan.events().size(); i++) {
      String topic = plan.events().get(i);
      plan.spec()
          .lifetime(plan.spec().sources().get(i))
          .ifPresentOrElse(
              lifetime ->
                  lifetimes.merge(topic, lifetime, BinaryOperator.maxBy(Duration::compareTo)),
              () -> forever.add(topic));
    }
    lifetimes.keySet().removeAll(forever);
  }

  private Optional<Layout> layout(String topic) {
    return topics
        .describe(topic)
        .map(found -> new Layout(found.topicId(), found.partitions().size()));
  }

  /**
   * Asks Kafka, at most every five seconds.
   *
   * @throws IllegalStateException if a topic has changed, so that the application must restart
   */
  void check() {
    if (System.nanoTime() - checkedNanos < INTERVAL_NANOS) {
      return;
    }
    checkedNanos = System.nanoTime();
    layouts.forEach(
        (topic, known) -> {
          if (!layout(topic).equals(known)) {
            throw new IllegalStateException(
                "event processing is restarting, because topic "
                    + topic
                    + " was deleted or has new partitions");
          }
        });
    lifetimes.forEach(
        (topic, lifetime) -> needed.recordIdle(topic, clock.millis() - lifetime.toMillis()));
  }
}
