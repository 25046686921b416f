package io.byssus.bench.cases;

import io.byssus.bench.engine.BenchCase;
import io.byssus.bench.engine.BenchCase.Ceiling;
import io.byssus.bench.engine.Conduct;
import io.byssus.bench.engine.Contender;
import io.byssus.bench.engine.Cost;
import io.byssus.bench.engine.Running;
import io.byssus.bench.engine.Target;
import io.byssus.bench.stage.EventFlow;
import io.byssus.bench.stage.Flink;
import io.byssus.bench.stage.Stage;
import io.byssus.bench.stage.StatefulDefinition.Computation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.concurrent.Callable;

/**
 * The cases that compare a definition with a Flink job. Both process the same events in turns, and
 * write the same results to the same cluster.
 */
final class FlinkCases {
  /** All numbers of events are multiples of this, so that all keys have the same count. */
  private static final int KEYS = 10_000;

  private static final int HISTORY = 400_000;
  private static final Duration COMPARE_TIMEOUT = Duration.ofMinutes(1);

  /** The events of a turn, for each second of its nominal length. */
  private static final int EVENTS_PER_SECOND = 75_000;

  /** The first case also warms up the cluster. */
  private static final Conduct STATELESS = new Conduct(8, 1, 2, true);

  /** Loading the history is most of the warm-up. */
  private static final Conduct STATEFUL = new Conduct(2, 1, 1, true);

  private static final String OMITTED =
      "it runs Java code instead of expressions, does not correct closed sessions, and writes no"
          + " topic of results; its state is saved in local checkpoints instead of in Kafka";

  private final Stage stage;

  FlinkCases(Stage stage) {
    this.stage = stage;
  }

  /** The case {@code signals}, with one more baseline. */
  BenchCase signals(Ceiling bare) {
    Callable<EventFlow> flow = () -> stage.signals().flow();
    return new BenchCase(
        "signals",
        "throughput of 130-byte events, from writing them to Kafka until their signals are"
            + " readable",
        "events/s",
        byssus("a signal in a namespace", flow),
        List.of(bare, flink(flow, Target.atLeast(0.7))),
        STATELESS);
  }

  /** The cases with state. */
  List<BenchCase> stateful() {
    String sessions =
        "throughput of events aggregated into user sessions (a sum, a distinct count and the last"
            + " values)";
    String windows =
        "throughput of events aggregated over three trailing windows, with the values of the case"
            + " sessions";
    String joins =
        "throughput of events that are each joined with the latest matching event of a second"
            + " topic";
    return List.of(
        stateful("sessions", sessions, Computation.SESSION, false, Target.atLeast(0.75)),
        stateful("sessions-latest", sessions, Computation.SESSION, true, Target.atLeast(1)),
        stateful("joins", joins, Computation.JOIN, false, Target.none()),
        stateful("windows", windows, Computation.WINDOWS, false, Target.atLeast(0.7)),
        stateful("windows-latest", windows, Computation.WINDOWS, true, Target.atLeast(0.85)));
  }

  private BenchCase stateful(
      String name, String measured, Computation computation, boolean latest, Target target) {
    Callable<EventFlow> flow = () -> stage.signals().stateful(computation, KEYS, latest).flow();
    List<Ceiling> ceilings = new ArrayList<>(List.of(flink(flow, target)));
    if (!Flink.isInstalled()) {
      // A case reports no figure without a baseline.
      Contender signal = byssus("a signal in a namespace", () -> stage.signals().flow());
      ceilings.add(new Ceiling(signal, Target.none()));
    }
    return new BenchCase(
        name,
        measured + ", measured until all results are readable",
        "events/s",
        byssus(latest ? "10,000 keys, publish: latest" : "10,000 keys", flow),
        ceilings,
        STATEFUL);
  }

  private Contender byssus(String name, Callable<EventFlow> definition) {
    return new Contender(
        name,
        () -> {
          EventFlow flow = definition.call();
          load(name, flow, atMostTheRecords(HISTORY));
          return new Turns(flow, "exactly once");
        });
  }

  private Ceiling flink(Callable<EventFlow> definition, Target target) {
    return new Ceiling(
        new Contender("Flink", () -> openFlink(definition.call())).omitting(OMITTED), target);
  }

  private Running openFlink(EventFlow original) throws Exception {
    Flink flink = stage.signals().flink(stage);
    EventFlow flow = flink.start(original);
    load("Flink", flow, original.events().count());
    return new Turns(flow, "exactly-once state, at-least-once writes") {
      private int compared;

      @Override
      public double measure(Duration length) throws Exception {
        double rate = super.measure(length);
        // That holds whenever Byssus has had the first turn, as it has in the first round.
        if (flow.events().count() == original.events().count()) {
          compared += original.requireSameResults(flow, COMPARE_TIMEOUT);
        }
        return rate;
      }

      @Override
      public void close() throws Exception {
        stage.report("compared %,d results of Byssus and Flink".formatted(compared));
        flink.stopJob();
      }
    };
  }

  private void load(String contender, EventFlow flow, long history) throws Exception {
    long missing = history - flow.events().count();
    if (missing > 0) {
      stage.report("loading %,d events for %s".formatted(missing, contender));
      flow.process(Math.toIntExact(missing));
    }
  }

  private int atMostTheRecords(long events) {
    return Math.max(1, (int) Math.min(events, stage.records().count()) / KEYS) * KEYS;
  }

  /** Each turn has a fixed number of events, so that the contenders' state stays equal. */
  private class Turns implements Running {
    private final EventFlow flow;
    private final String guarantee;
    private Optional<Cost> cost = Optional.empty();

    Turns(EventFlow flow, String guarantee) {
      this.flow = flow;
      this.guarantee = guarantee;
    }

    @Override
    public double measure(Duration length) throws Exception {
      int events = atMostTheRecords(length.toMillis() * EVENTS_PER_SECOND / 1_000);
      List<ProcessHandle> processes = flow.processes();
      long cpuBefore = ProcessUsage.isAvailable() ? ProcessUsage.cpuNanos(processes) : 0;
      long start = System.nanoTime();
      flow.process(events);
      double rate = events / ((System.nanoTime() - start) / 1e9);
      CostedLoad.awaitIdle(processes);
      if (ProcessUsage.isAvailable()) {
        double micros = (ProcessUsage.cpuNanos(processes) - cpuBefore) / 1e3 / events;
        cost = Optional.of(new Cost(OptionalDouble.empty(), micros, guarantee));
      }
      return rate;
    }

    @Override
    public Optional<Cost> cost() {
      return cost;
    }
  }
}
