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
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Probes each source once for all sleeping views that read it. If the probe completes and a view's
 * topics have not grown, the view includes every commit before the probe. Owns one thread.
 */
final class SharedProbes {
  private static final Duration STEP = Duration.ofMillis(200);

  private final Collection<View> views;
  private final ReplayerContext context;
  private final Clock clock = Clock.systemUTC();
  private final ServiceLoop loop;

  /** A probe that was sent for some views. */
  private record Round(long startedMs, List<View> views) {}

  /** {@code views} may change at any time. */
  SharedProbes(Collection<View> views, ReplayerContext context) {
    this.views = views;
    this.context = context;
    this.loop =
        ServiceLoop.named("sleeping-views").backoff(STEP, Freshness.INTERVAL).build(this::run);
  }

  SharedProbes start() {
    loop.start();
    return this;
  }

  /** Ends the thread without waiting for it. */
  void stop() {
    loop.stop();
  }

  private Set<ChangeTopics> sources() {
    return views.stream()
        .flatMap(view -> view.tables.keySet().stream())
        .collect(Collectors.toSet());
  }

  private void run() {
    Set<ChangeTopics> sources = sources();
    Map<ChangeTopics, Round> rounds = new HashMap<>();
    try (Topics topics = context.kafka().topics(context.clusterName());
        var producer =
            context.kafka().producer("byssus-sleeping-views", Duration.ofSeconds(10), Map.of());
        var probes = new ProbeSender(sources, context.kafka(), topics, producer)) {
      while (loop.isOpen() && sources.equals(sources())) {
        for (ChangeTopics source : sources) {
          Round last = rounds.get(source);
          if (last == null || isOver(source, last, probes)) {
            rounds.put(source, start(source, probes));
          }
        }
        if (sources.stream().anyMatch(source -> probes.heldBy(source).isPresent())) {
          probes
              .poll(STEP)
              .keySet()
              .forEach(source -> complete(source, rounds.get(source), topics));
        } else {
          loop.pause(STEP);
        }
        loop.succeeded();
      }
    }
  }

  /** A table that holds the probe wakes its views, which then report why. The others go on. */
  private boolean isOver(ChangeTopics source, Round round, ProbeSender probes) {
    if (clock.millis() - round.startedMs() < Freshness.INTERVAL.toMillis()) {
      return false;
    }
    probes
        .heldTable(source)
        .ifPresent(
            table ->
                round.views().stream()
                    .filter(
                        view ->
                            view.tables.get(source).stream()
                                .anyMatch(used -> used.name().equals(table)))
                    .forEach(View::wake));
    return probes.heldBy(source).isEmpty() || probes.heldTable(source).isPresent();
  }

  private Round start(ChangeTopics source, ProbeSender probes) {
    var round =
        new Round(
            clock.millis(),
            views.stream().filter(view -> view.tables.containsKey(source)).toList());
    Map<TableName, ColumnUse> tables = new HashMap<>();
    for (View view : round.views()) {
      view.tables
          .get(source)
          .forEach(used -> tables.merge(used.name(), used.use(), ColumnUse::and));
    }
    probes.start(source, tables, true);
    return round;
  }

  private static void complete(ChangeTopics source, Round round, Topics topics) {
    Set<TopicPartition> partitions = new HashSet<>();
    round.views().forEach(view -> partitions.addAll(view.processed(source).keySet()));
    Map<TopicPartition, Long> ends = topics.ends(partitions);
    for (View view : round.views()) {
      if (ends.entrySet().containsAll(view.processed(source).entrySet())) {
        view.includes(source, round.startedMs());
      }
    }
  }
}
