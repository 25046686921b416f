package io.byssus.bench.cases;

import io.byssus.bench.engine.BenchCase;
import io.byssus.bench.engine.BenchCase.Ceiling;
import io.byssus.bench.engine.Conduct;
import io.byssus.bench.engine.Contender;
import io.byssus.bench.engine.Target;
import io.byssus.bench.stage.BadNeighbour;
import io.byssus.bench.stage.DefinitionFleet;
import io.byssus.bench.stage.DefinitionFleet.Kind;
import io.byssus.bench.stage.DefinitionFleet.Member;
import io.byssus.bench.stage.Once;
import io.byssus.bench.stage.Stage;
import io.byssus.cluster.NodeRole;
import io.byssus.runtime.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/**
 * What idle definitions cost, how busy ones spread over replayers, and how a bad one delays a small
 * one. The cases for idle definitions share a cluster, which ends when another one starts.
 */
final class ManyDefinitions {
  static final String GROUP = "definitions";

  private static final Conduct ONCE = new Conduct(0, Integer.MAX_VALUE, 1, true);

  /** Fewer records reduce the numbers of definitions in proportion. */
  private static final int FULL_SCALE_RECORDS = 1_000_000;

  /** The kinds of each ten definitions. The source replaces the second of all definitions. */
  private static final List<Kind> MIX =
      List.of(
          Kind.SIGNAL,
          Kind.SIGNAL,
          Kind.VIEW,
          Kind.SESSION,
          Kind.SIGNAL,
          Kind.VIEW,
          Kind.SIGNAL,
          Kind.AGGREGATE,
          Kind.VIEW,
          Kind.SIGNAL);

  private static final int IDLE_HEAP = 3 * 1024;
  private static final int BUSY_HEAP = 1024;
  private static final Duration SHORT_SLEEP_AFTER = Duration.ofSeconds(2);
  private static final Duration USUAL_SLEEP_AFTER = Duration.ofMinutes(5);
  private static final int CONCURRENT_WAKE_UPS = 3;
  private static final Duration BUSY_INTERVAL = Duration.ofMillis(500);
  private static final double MAX_BUSY_MILLIS = 10_000;
  private static final int MIN_BACKLOG = 200_000;
  private static final Duration PROBE_INTERVAL = Duration.ofMillis(100);

  /** The length of each period of settling or sampling, in lengths of a round. */
  private static final int PERIOD_ROUNDS = 5;

  /** With the usual rounds, longer than the minute after which pools end their idle threads. */
  private static final int LONG_SETTLING_PERIODS = 7;

  private final Stage stage;
  private final Duration period;
  private final Once<DefinitionFleet> idleFleet = new Once<>();
  private final Map<Integer, Once<Usage>> idleUsage = new HashMap<>();
  private final Once<Placement> placement = new Once<>();
  private DefinitionFleet running;

  private record Usage(double cores, int threads) {}

  /** The threads of the replayer that has the most. */
  private record Placement(int withSix, int withTwo) {}

  private ManyDefinitions(Stage stage, Duration round) {
    this.stage = stage;
    this.period = round.multipliedBy(PERIOD_ROUNDS);
  }

  static List<BenchCase> on(Stage stage, Duration round) {
    return new ManyDefinitions(stage, round).cases();
  }

  private List<BenchCase> cases() {
    int some = scaled(100);
    int many = scaled(1_000);
    String cpu = "CPU use of Kafka and all nodes, without their JIT compilers";
    List<BenchCase> cases = new ArrayList<>();
    cases.add(
        of(
            "idle-cpu",
            cpu,
            "cores",
            contender(some + " idle definitions", () -> idle(some).cores),
            contender("no definition", () -> idle(0).cores),
            2));
    cases.add(
        of(
            "idle-threads",
            "threads of Kafka and all nodes",
            "threads",
            contender(some + " idle definitions", () -> idle(some).threads),
            contender("no definition", () -> idle(0).threads),
            2));
    cases.add(
        of(
            "wake-up",
            "p99 latency from an event or a commit until the result of a sleeping definition is"
                + " readable",
            "ms",
            contender(some + " wake-ups", () -> wakeUps(some)),
            contender("three seconds", () -> 3_000),
            1));
    cases.add(
        of(
            "idle-limit",
            cpu + ", with a replayer heap of 3 GiB",
            "cores",
            contender(many + " idle definitions", () -> idle(many).cores),
            contender("half a core", () -> 0.5),
            1));
    cases.add(
        of(
            "placement",
            "threads of the replayer that has the most, with "
                + scaled(60)
                + " signals that each get two events a second",
            "threads",
            contender("six replayers", () -> placement.get(this::place).withSix),
            contender("two replayers", () -> placement.get(this::place).withTwo),
            0.5));
    for (BadNeighbour neighbour : BadNeighbour.values()) {
      cases.add(
          of(
              neighbour.label(),
              "p99 latency from an event until its signal is readable, while another definition"
                  + " on the same replayer has a backlog",
              "ms",
              contender("a small signal", () -> beside(neighbour)),
              contender("two seconds", () -> 2_000),
              1));
    }
    return cases;
  }

  private static BenchCase of(
      String name, String what, String unit, Contender subject, Contender baseline, double max) {
    return new BenchCase(
        GROUP + "-" + name,
        what,
        unit,
        subject,
        List.of(new Ceiling(baseline, Target.atMost(max))),
        ONCE);
  }

  private static Contender contender(String name, Callable<Number> figure) {
    return new Contender(name, () -> length -> figure.call().doubleValue());
  }

  private int scaled(int definitions) {
    long records = Math.min(stage.records().count(), FULL_SCALE_RECORDS);
    return (int) Math.max(MIX.size(), definitions * records / FULL_SCALE_RECORDS);
  }

  private DefinitionFleet replaceFleet(int replayers, int heap, Duration sleepAfter)
      throws Exception {
    if (running != null) {
      running.close();
    }
    running = DefinitionFleet.start(stage, replayers, heap, sleepAfter);
    return running;
  }

  private DefinitionFleet idleFleet() throws Exception {
    return idleFleet.get(() -> replaceFleet(1, IDLE_HEAP, SHORT_SLEEP_AFTER));
  }

  /** The cluster only grows, so the smaller sizes are measured first. */
  private Usage idle(int size) throws Exception {
    for (int smaller : List.of(0, 1, MIX.size(), scaled(100))) {
      if (smaller < size) {
        idle(smaller);
      }
    }
    return idleUsage.computeIfAbsent(size, absent -> new Once<>()).get(() -> growTo(size));
  }

  private Usage growTo(int size) throws Exception {
    DefinitionFleet fleet = idleFleet();
    List<Kind> added =
        IntStream.range(fleet.members().size(), size)
            .mapToObj(number -> number == 1 ? Kind.SOURCE : MIX.get(number % MIX.size()))
            .toList();
    if (!added.isEmpty()) {
      report("adding %,d definitions", added.size());
      long start = System.nanoTime();
      fleet.add(added);
      fleet.awaitServing();
      report("all %,d definitions serve after %.0f s", size, (System.nanoTime() - start) / 1e9);
      fleet.awaitAsleep();
    }
    boolean compared = size == 0 || size == scaled(100);
    Await.pause(compared ? period.multipliedBy(LONG_SETTLING_PERIODS) : period);
    List<ProcessHandle> processes = fleet.processes(NodeRole.values());
    var usage =
        new Usage(ProcessUsage.cores(processes, period), ProcessUsage.threadCount(processes));
    report(
        "%,d idle definitions: %.3f cores, %,d threads, %,d partitions",
        size, usage.cores, usage.threads, fleet.partitions());
    return usage;
  }

  private double wakeUps(int count) throws Exception {
    idle(count);
    DefinitionFleet fleet = idleFleet();
    List<Member> sleepers = new ArrayList<>(fleet.members());
    sleepers.removeIf(member -> member.kind() == Kind.SOURCE);
    Map<Kind, List<Double>> millis = new EnumMap<>(Kind.class);
    for (int done = 0; done < count; ) {
      // Each pass wakes a definition at most once.
      fleet.awaitAsleep();
      for (int from = 0; from < sleepers.size() && done < count; from += CONCURRENT_WAKE_UPS) {
        List<Member> group =
            sleepers.subList(from, Math.min(sleepers.size(), from + CONCURRENT_WAKE_UPS));
        List<Double> results = fleet.probe(group, Duration.ZERO);
        for (int i = 0; i < group.size(); i++, done++) {
          millis
              .computeIfAbsent(group.get(i).kind(), absent -> new ArrayList<>())
              .add(results.get(i));
        }
      }
    }
    millis.forEach(
        (kind, ofKind) ->
            reportLatencies("waking, " + kind.name().toLowerCase(Locale.ROOT), ofKind));
    return percentile(99, millis.values().stream().flatMap(List::stream).toList());
  }

  /** Starts with six replayers, because definitions leave lost replayers faster than busy ones. */
  private Placement place() throws Exception {
    try (DefinitionFleet fleet = replaceFleet(6, BUSY_HEAP, USUAL_SLEEP_AFTER)) {
      fleet.add(Collections.nCopies(scaled(60), Kind.SIGNAL));
      List<Member> members = fleet.members();
      var stopped = new AtomicBoolean();
      FutureTask<Void> load =
          CaptureProbes.begin(
              "bench-load",
              () -> {
                for (long due = System.nanoTime(); !stopped.get(); due += BUSY_INTERVAL.toNanos()) {
                  Await.pauseUntil(due);
                  for (Member member : members) {
                    fleet.send(member);
                  }
                }
              });
      try {
        int withSix = maxThreads(fleet);
        fleet.keepReplayers(2);
        return new Placement(withSix, maxThreads(fleet));
      } finally {
        stopped.set(true);
        load.get();
      }
    }
  }

  private int maxThreads(DefinitionFleet fleet) throws Exception {
    fleet.awaitPlaced();
    // The first probe of each signal waits for the backlog of its start.
    fleet.probe(fleet.members(), Duration.ZERO);
    Await.pause(period);
    List<Double> millis = fleet.probe(fleet.members(), PROBE_INTERVAL);
    List<Integer> threads = new ArrayList<>();
    for (ProcessHandle replayer : fleet.processes(NodeRole.REPLAYER)) {
      threads.add(ProcessUsage.threadCount(List.of(replayer)));
    }
    reportLatencies("busy signals on replayers with " + threads + " threads", millis);
    if (Collections.max(millis) > MAX_BUSY_MILLIS) {
      throw new IllegalStateException("the signals lag; use fewer --records or a larger machine");
    }
    return Collections.max(threads);
  }

  private static List<Double> probeSmallSignal(DefinitionFleet fleet, Duration length)
      throws Exception {
    int probes = (int) Math.max(1, length.dividedBy(PROBE_INTERVAL));
    return fleet.probe(Collections.nCopies(probes, fleet.members().get(0)), PROBE_INTERVAL);
  }

  /** Probes for two periods, or until the neighbour has no backlog. */
  private double beside(BadNeighbour neighbour) throws Exception {
    // A neighbour can outlast its deletion by minutes, so each has its own cluster.
    try (DefinitionFleet fleet = replaceFleet(1, BUSY_HEAP, USUAL_SLEEP_AFTER)) {
      fleet.add(List.of(Kind.SIGNAL));
      fleet.awaitServing();
      reportLatencies("warming up a small signal", probeSmallSignal(fleet, period));
      neighbour.start(fleet, Math.max(MIN_BACKLOG, stage.records().count()));
      List<Double> millis = new ArrayList<>();
      int rounds = 0;
      do {
        millis.addAll(probeSmallSignal(fleet, period.dividedBy(PERIOD_ROUNDS)));
      } while (++rounds < 2 * PERIOD_ROUNDS && neighbour.isBusy(fleet));
      reportLatencies("a small signal beside " + neighbour.label(), millis);
      neighbour
          .parts(fleet)
          .forEach(
              part ->
                  report(
                      "%s, %s: %s, %,d records, %,d behind %s",
                      neighbour.label(),
                      part.part(),
                      part.state(),
                      part.records(),
                      part.lagRecords(),
                      part.reason()));
      return percentile(99, millis);
    }
  }

  private static double percentile(int percent, List<Double> values) {
    return values.stream().sorted().toList().get((values.size() * percent - 1) / 100);
  }

  private void reportLatencies(String what, List<Double> millis) {
    report(
        "%s: median %,.0f ms, maximum %,.0f ms, of %d probes",
        what, percentile(50, millis), Collections.max(millis), millis.size());
  }

  private void report(String format, Object... values) {
    stage.report(String.format(Locale.ROOT, format, values));
  }
}
