package io.byssus.replayer;

import io.byssus.clustermap.Lineage;
import io.byssus.clustermap.Threads;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.replayer.connect.WantedConnectors;
import io.byssus.replayer.guard.ProcessGuard;
import io.byssus.replayer.sleep.SleepHost;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens, closes and removes what runs in this process for each generation. */
final class GenerationHost implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(GenerationHost.class);

  /** Longer than the usual lease: who has not heard of a removal by then is known to be down. */
  static final Duration SETTLE = Duration.ofSeconds(12);

  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(10);

  private final Map<Integer, HostedGeneration> hosted = new ConcurrentSkipListMap<>();
  private final ExecutorService threads = Threads.perTask("generation");
  private final Shared shared;
  private volatile List<ReadGeneration> known = List.of();

  /**
   * What the generations share.
   *
   * @param connectorsGone whether no connector of an owner is left, see {@link
   *     ReadGeneration#connectorOwner}
   */
  record Shared(
      Predicate<String> connectorsGone,
      Supplier<Lineage> lineage,
      Duration settle,
      SleepHost sleep,
      ProcessGuard guard) {}

  /** Runs nothing yet. */
  GenerationHost(Shared shared, MeterRegistry metrics) {
    this.shared = shared;
    generations("known", h -> h.hosted.size(), metrics);
    generations(
        "running",
        h ->
            h.hosted.values().stream()
                .filter(g -> g.connectors().isPresent() || g.isAsleep())
                .count(),
        metrics);
    generations(
        "asleep",
        h -> h.hosted.values().stream().filter(HostedGeneration::isAsleep).count(),
        metrics);
    generations(
        "frozen", h -> h.known.stream().filter(g -> g.frozen() && !g.removing()).count(), metrics);
    Gauge.builder("byssus.replayer.parts.failed", this, GenerationHost::failedParts)
        .description("Parts of definitions that report an error on this replayer")
        .register(metrics);
  }

  private void generations(
      String state, ToDoubleFunction<GenerationHost> count, MeterRegistry metrics) {
    Gauge.builder("byssus.replayer.generations", this, count)
        .description(
            "Generations of definitions, by state: known (loaded by this replayer), running (on"
                + " this replayer, including asleep), asleep (suspended while idle), or frozen"
                + " (stopped after a log recovery or restore)")
        .tag("state", state)
        .register(metrics);
  }

  /** Begins what is due for these generations, which are all that there are; returns at once. */
  void follow(
      List<ReadGeneration> generations,
      Function<ReadGeneration, Hosting> placement,
      Function<ReadGeneration, ReplayerContext> context) {
    known = generations;
    shared.guard().follow(generations.stream().map(ReadGeneration::generation).toList());
    var surroundings =
        new HostedGeneration.Surroundings(
            context, this::hasNoConnectors, shared.lineage(), shared.settle(), threads);
    Set<Integer> numbers = new HashSet<>();
    for (ReadGeneration generation : generations) {
      numbers.add(generation.number());
      hosted
          .computeIfAbsent(
              generation.number(),
              number ->
                  new HostedGeneration(
                      generation,
                      surroundings,
                      shared.sleep().newGeneration(number, threads),
                      shared.guard().of(number)))
          .follow(generation, placement.apply(generation));
    }
    hosted.forEach(
        (number, generation) -> {
          if (!numbers.contains(number)) {
            generation.end();
          }
          generation.step();
        });
    // One that is still wanted is started anew in the next round.
    hosted.values().removeIf(HostedGeneration::over);
  }

  /** Closes what runs here; in the next round it is started with what it is given then. */
  void restart() {
    hosted.values().forEach(HostedGeneration::end);
  }

  /** What each generation reports. */
  List<GenerationReport> reports() {
    return hosted.values().stream()
        .filter(HostedGeneration::hasReport)
        .map(HostedGeneration::report)
        .toList();
  }

  /** The connectors that there are to be. */
  WantedConnectors connectors() {
    Map<String, ReadGeneration> owners = new TreeMap<>();
    Set<String> live = new HashSet<>();
    Set<String> removing = new HashSet<>();
    Set<String> frozen = new HashSet<>();
    Set<String> notFrozen = new HashSet<>();
    Set<String> paused = new HashSet<>();
    int newest = 0;
    for (ReadGeneration generation : known) {
      newest =
          Integer.compareUnsigned(generation.number(), newest) > 0 ? generation.number() : newest;
      if (generation.family().isPresent() && !generation.settings().runsInConnect()) {
        continue;
      }
      (generation.removing() ? removing : live).add(generation.connectorOwner());
      if (generation.family().isEmpty()) {
        // Whether it has connectors of its own is not known here.
        live.add(generation.generation().definition().name());
      }
      (generation.frozen() ? frozen : notFrozen).add(generation.connectorOwner());
      if (generation.runs()) {
        owners.merge(generation.connectorOwner(), generation, GenerationHost::owner);
      } else if (!generation.removing() && !generation.frozen()) {
        paused.add(generation.connectorOwner());
      }
    }
    removing.removeAll(live);
    frozen.removeAll(notFrozen);
    Map<String, Map<String, Map<String, String>>> running = new HashMap<>();
    owners.forEach(
        (owner, generation) ->
            Optional.ofNullable(hosted.get(generation.number()))
                .flatMap(HostedGeneration::connectors)
                .ifPresent(connectors -> running.put(owner, connectors)));
    return new WantedConnectors(running, live, removing, frozen, paused, newest);
  }

  /** Which of two generations has the connectors that they share. */
  private static ReadGeneration owner(ReadGeneration a, ReadGeneration b) {
    boolean aKept = a.generation().state() == GenerationState.KEPT;
    boolean bKept = b.generation().state() == GenerationState.KEPT;
    if (aKept != bKept) {
      return aKept ? b : a;
    }
    return Integer.compareUnsigned(a.number(), b.number()) > 0 ? a : b;
  }

  /** Whether none is left that goes with a generation. */
  private boolean hasNoConnectors(ReadGeneration generation) {
    if (!generation.settings().runsInConnect()) {
      return true;
    }
    String owner = generation.connectorOwner();
    boolean inUse =
        known.stream().anyMatch(one -> !one.removing() && one.connectorOwner().equals(owner));
    return inUse || shared.connectorsGone().test(owner);
  }

  private double failedParts() {
    return reports().stream()
        .flatMap(report -> report.getPartsList().stream())
        .filter(part -> !part.getError().isEmpty())
        .count();
  }

  /** Closes what runs here, all at once, within ten seconds. */
  @Override
  public void close() {
    long end = System.nanoTime() + CLOSE_LIMIT.toNanos();
    restart();
    hosted.values().forEach(HostedGeneration::step);
    int cutOff = 0;
    try {
      for (HostedGeneration generation : hosted.values()) {
        cutOff += generation.awaitOver(end) ? 0 : 1;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (cutOff > 0) {
      log.warn(
          "Shutting down without waiting for definition generations that did not stop in time:"
              + " count={}",
          cutOff);
    }
    threads.shutdownNow();
    shared.sleep().close();
    shared.guard().stopping();
  }
}
