package io.byssus.bench.cases;

import io.byssus.bench.ceilings.BareReader;
import io.byssus.bench.ceilings.BareSignalsMain;
import io.byssus.bench.engine.BenchCase;
import io.byssus.bench.engine.BenchCase.Ceiling;
import io.byssus.bench.engine.Conduct;
import io.byssus.bench.engine.Contender;
import io.byssus.bench.engine.Running;
import io.byssus.bench.engine.Target;
import io.byssus.bench.load.Operation;
import io.byssus.bench.stage.AggregateReads;
import io.byssus.bench.stage.EventFlow;
import io.byssus.bench.stage.EventTopic;
import io.byssus.bench.stage.ReadyProcess;
import io.byssus.bench.stage.SignalCluster;
import io.byssus.bench.stage.Stage;
import io.byssus.bench.stage.StatefulDefinition;
import io.byssus.bench.stage.StatefulDefinition.Computation;
import io.byssus.cluster.JavaCommand;
import io.byssus.runtime.Await;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * Events in a topic until their signals can be read from a namespace, against the same job written
 * for Kafka Streams until its results can be read from a topic. Also the reads of aggregates, and
 * one busy key against many ordinary ones. See also {@link FlinkCases}.
 */
final class Signals {
  private static final int BATCH = 200_000;
  private static final int P99 = 99;
  private static final double MAX_P99_MILLIS = 500;
  private static final int BUSY_HISTORY = 1_000_000;
  private static final int ORDINARY_HISTORY = 400_000;
  private static final int KEYS = 10_000;
  private static final int LABELS = 20_000;
  private static final String ORDINARY = "10,000 keys";
  private static final double NANOS_OF_MILLI = 1e6;
  private static final String RESULTS = "results";
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** They need a cluster with a replayer, and run only if they are named. */
  private static final Conduct RATES = new Conduct(8, 1, 1, true);

  /** Longer, so that the slowest in a hundred are more than a few. */
  private static final Conduct LATENCIES = new Conduct(4, 1, 3, true);

  /** Loading the history is the warm-up. */
  private static final Conduct STATE = new Conduct(0, 3, 1, true);

  /** Sizes do not vary between rounds. */
  private static final Conduct SIZES = new Conduct(0, 5, 1, true);

  private final Stage stage;

  private Signals(Stage stage) {
    this.stage = stage;
  }

  static List<BenchCase> on(Stage stage) {
    var cases = new Signals(stage);
    var flink = new FlinkCases(stage);
    var bare = new Contender("bare Kafka Streams into a topic", cases::bare);
    return Stream.of(
            List.of(flink.signals(new Ceiling(bare, Target.atLeast(0.5)))),
            cases.latencyAndBusyKeys(),
            flink.stateful(),
            cases.aggregates())
        .flatMap(List::stream)
        .toList();
  }

  private List<BenchCase> latencyAndBusyKeys() {
    return List.of(
        new BenchCase(
            "signal-to-readable",
            "p99 latency from writing an event until its signal is readable, at half of the peak"
                + " throughput",
            "ms",
            new Contender("a signal in a namespace", this::probed),
            List.of(
                new Ceiling(
                    new Contender("half a second", () -> length -> MAX_P99_MILLIS),
                    Target.atMost(1))),
            LATENCIES),
        busy("busy-session", Computation.SESSION),
        busy("busy-join", Computation.JOIN),
        new BenchCase(
            "busy-changelog",
            "bytes written to the Kafka Streams changelog per event, for a user session that"
                + " already has a million events",
            "bytes",
            new Contender("one user", () -> changelog(1)),
            List.of(
                new Ceiling(new Contender(ORDINARY, () -> changelog(KEYS)), Target.atMost(1.5))),
            SIZES));
  }

  private List<BenchCase> aggregates() {
    return List.of(
        new BenchCase(
            "large-group",
            "throughput of rows that a signal adds to a table, until an aggregate over that table"
                + " includes them",
            "rows/s",
            new Contender("a group of a million rows", () -> rate(Computation.GROUPS, 1)),
            List.of(
                new Ceiling(
                    new Contender("groups of ten rows", () -> rate(Computation.GROUPS, KEYS)),
                    Target.atLeast(0.67))),
            STATE),
        reading("values", "GetValues", AggregateReads::values),
        reading("signal-query", "a signal query", AggregateReads::query),
        new BenchCase(
            "training-set",
            "time that 'signals values --labels' takes with a heap of 128 MiB",
            "s",
            new Contender("200,000 labels", () -> training(10 * LABELS)),
            List.of(
                new Ceiling(
                    new Contender("20,000 labels", () -> training(LABELS)), Target.atMost(12))),
            SIZES));
  }

  private BenchCase reading(String name, String what, Function<AggregateReads, Operation> read) {
    return new BenchCase(
        name,
        "throughput of " + what + " for one key of an aggregate over three windows",
        "ops/s",
        new Contender(what, () -> reads(read)),
        List.of(
            new Ceiling(
                new Contender("get through a dispatcher", () -> reads(AggregateReads::get)),
                Target.atLeast(0.7))),
        RATES);
  }

  private Running reads(Function<AggregateReads, Operation> read) throws Exception {
    AggregateReads reads = withHistory(Computation.WINDOWS, KEYS).reads();
    return new Loads(read.apply(reads), 1, Loads.IN_FLIGHT, reads);
  }

  private Running training(int labels) throws Exception {
    AggregateReads reads = withHistory(Computation.WINDOWS, KEYS).reads();
    return Running.of(length -> reads.trainingSeconds(stage.newFolder("labels"), labels), reads);
  }

  private BenchCase busy(String name, Computation computation) {
    return new BenchCase(
        name,
        "throughput of events for one key that already has a million events, measured until all"
            + " results are readable",
        "events/s",
        new Contender("one key", () -> rate(computation, 1)),
        List.of(
            new Ceiling(
                new Contender(ORDINARY, () -> rate(computation, KEYS)), Target.atLeast(0.5))),
        STATE);
  }

  private Running rate(Computation computation, int keys) throws Exception {
    StatefulDefinition definition = withHistory(computation, keys);
    return length -> eventsPerSecond(definition.flow(), length);
  }

  private Running changelog(int keys) throws Exception {
    StatefulDefinition definition = withHistory(Computation.SESSION, keys);
    return length -> definition.changelogBytesPerEvent(BATCH);
  }

  /** Loading the history also warms up the JVMs. */
  private StatefulDefinition withHistory(Computation computation, int keys) throws Exception {
    StatefulDefinition definition = stage.signals().stateful(computation, keys, false);
    int history = keys == 1 ? BUSY_HISTORY : ORDINARY_HISTORY;
    while (definition.flow().events().count() < history) {
      double rate = eventsPerSecond(definition.flow(), Duration.ZERO);
      stage.report(
          "loaded %d of %d events, at %.0f events/s"
              .formatted(definition.flow().events().count(), history, rate));
    }
    return definition;
  }

  /** Knows when results can be read. */
  private interface Arrival {
    /** Waits until those of so many events can be. */
    void await(long events) throws Exception;
  }

  private static double eventsPerSecond(EventFlow flow, Duration length) throws Exception {
    return eventsPerSecond(flow.events(), flow::awaitReadable, length);
  }

  private static double eventsPerSecond(EventTopic events, Arrival arrival, Duration length)
      throws Exception {
    return OneThread.perSecond(
        () -> {
          events.write(BATCH);
          arrival.await(events.count());
          return BATCH;
        },
        length);
  }

  private Running bare() throws Exception {
    ReadyProcess kafka = stage.startKafka();
    EventTopic events = new EventTopic(kafka.output());
    EventTopic.create(kafka.output(), RESULTS);
    ReadyProcess streams =
        stage.start(
            "streams",
            new JavaCommand(
                SignalCluster.replayerJvm(),
                Map.of(),
                BareSignalsMain.class.getName(),
                BareSignalsMain.arguments(kafka.output(), EventTopic.NAME, RESULTS)));
    BareReader reader = new BareReader(kafka.output(), RESULTS, LIMIT);
    return Running.of(
        length -> eventsPerSecond(events, reader::readUntil, length),
        () -> {
          try (kafka;
              streams;
              events) {
            reader.close();
          }
        });
  }

  private Running probed() throws Exception {
    SignalCluster cluster = stage.signals();
    eventsPerSecond(cluster.flow(), Duration.ZERO);
    double half = eventsPerSecond(cluster.flow(), Duration.ofSeconds(5)) / 2;
    return length -> p99(cluster, half, length);
  }

  /** One event after the other beside the load, each as soon as the last one can be read. */
  private static double p99(SignalCluster cluster, double perSecond, Duration length)
      throws Exception {
    FutureTask<Void> load =
        CaptureProbes.begin(
            "bench-load", CaptureProbes.steady(cluster.events()::write, perSecond, length));
    Histogram latencies = new Histogram(2);
    while (!load.isDone()) {
      long begin = System.nanoTime();
      long number = cluster.events().write(1);
      Await.until(Await.FOREVER, Duration.ofMillis(2), () -> cluster.isReadable(number));
      latencies.recordValue(System.nanoTime() - begin);
    }
    load.get();
    return latencies.getValueAtPercentile(P99) / NANOS_OF_MILLI;
  }
}
