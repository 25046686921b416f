package io.byssus.views.run;

import io.byssus.definitions.family.ReplayerContext;
import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.ProbeSender;
import io.byssus.tables.TableName;
import io.byssus.views.run.SleepingViews.View;
import io.byssus.views.spec.Freshness;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;

/**
 * Probes one source for all sleeping views that read it. If a probe completes and a view's topics
 * have not grown, the view includes every commit before the probe. Owns one thread.
 */
final class SharedProbes {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL = Duration.ofMillis(500);

  final Set<View> views = ConcurrentHashMap.newKeySet();
  private final ChangeTopics source;
  private final ReplayerContext context;
  private final Clock clock = Clock.systemUTC();
  private final ServiceLoop loop;

  SharedProbes(ChangeTopics source, ReplayerContext context) {
    this.source = source;
    this.context = context;
    this.loop =
        ServiceLoop.named(source.prefix() + "sleeping-views")
            .onFailure(failure -> hold("its source cannot be probed: " + failure.getMessage()))
            .build(this::run);
  }

  void start() {
    loop.start();
  }

  /** Ends the thread without waiting for it. */
  void stop() {
    loop.stop();
  }

  private void hold(String reason) {
    views.forEach(view -> view.heldBy(source, reason));
  }

  private void run() {
    try (Topics topics = context.kafka().topics(context.clusterName(), TIMEOUT);
        var producer = context.kafka().producer("byssus-sleeping-views", TIMEOUT, Map.of());
        var probes = new ProbeSender(List.of(source), context.kafka(), topics, producer)) {
      while (loop.isOpen()) {
        long startedMs = clock.millis();
        List<View> probed = List.copyOf(views);
        if (probe(probed, probes, startedMs)) {
          advance(probed, topics, startedMs);
        }
        loop.succeeded();
        loop.pause(Freshness.INTERVAL.minusMillis(clock.millis() - startedMs));
      }
    }
  }

  /** Returns whether the probe has completed. A table that holds it wakes the table's views. */
  private boolean probe(List<View> probed, ProbeSender probes, long startedMs) {
    Map<TableName, ColumnUse> tables = new HashMap<>();
    for (View view : probed) {
      view.tables
          .get(source)
          .forEach(used -> tables.merge(used.name(), used.use(), ColumnUse::and));
    }
    probes.start(source, tables, true);
    while (loop.isOpen()) {
      if (!probes.poll(POLL).isEmpty()) {
        return true;
      }
      if (clock.millis() - startedMs < Freshness.INTERVAL.toMillis()) {
        continue;
      }
      Optional<TableName> table = probes.heldTable(source);
      if (table.isPresent()) {
        probed.stream()
            .filter(
                view ->
                    view.tables.get(source).stream()
                        .anyMatch(used -> used.name().equals(table.get())))
            .forEach(View::wake);
        return false;
      }
      probes.heldBy(source).ifPresent(this::hold);
    }
    return false;
  }

  private void advance(List<View> probed, Topics topics, long timeMs) {
    Set<TopicPartition> partitions = new HashSet<>();
    probed.forEach(view -> partitions.addAll(view.processed(source).keySet()));
    Map<TopicPartition, Long> ends = topics.ends(partitions);
    for (View view : probed) {
      if (ends.entrySet().containsAll(view.processed(source).entrySet())) {
        view.includes(source, timeMs);
      }
    }
  }
}
