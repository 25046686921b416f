package io.byssus.bench.growth;

import io.byssus.bench.engine.Rounds;
import io.byssus.bench.engine.Running;
import io.byssus.bench.engine.Spread;
import io.byssus.bench.engine.Trouble;
import io.byssus.bench.growth.GrowthFigure.Kind;
import io.byssus.bench.growth.GrowthLine.Mark;
import io.byssus.bench.stage.ClusterSource;
import io.byssus.bench.stage.SpreadRecords;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/**
 * Measures a curve: every point on a cluster of its own, so that none is warmer, fuller or more
 * worn than another. Each workload has first rounds for the highest throughput, then rounds at half
 * of its median for latencies. Reads come before writes, as databases are busy for a while with
 * what was written.
 *
 * <p>A point that fails has no figures and says why; the others are measured.
 */
public final class GrowthRun {
  private static final double LOAD = 0.5;

  /** A round that is faster than the fastest by less than this does not show that it warms up. */
  private static final double FASTER = 1.05;

  private static final int STEADY_ROUNDS = 3;

  private final ClusterSource clusters;
  private final Rounds rounds;
  private final int records;
  private final Consumer<String> progress;

  /**
   * Measures in these rounds.
   *
   * @param clusters where the clusters come from, one at a time
   * @param records how many there are where the curve says nothing else
   * @param progress is told, in a line, what is being done
   */
  public GrowthRun(ClusterSource clusters, Rounds rounds, int records, Consumer<String> progress) {
    this.clusters = clusters;
    this.rounds = rounds;
    this.records = records;
    this.progress = progress;
  }

  /** Measures the curves, and passes on the lines of each: one line for each figure. */
  public void run(List<GrowthCurve> curves, Consumer<List<GrowthLine>> lines)
      throws InterruptedException {
    // This JVM must be warm too, or the first point of the first curve would appear too slow.
    tryToMeasure("warm-up", GrowthCurve.NAMESPACES.points(records).get(0));
    for (GrowthCurve curve : curves) {
      lines.accept(linesOf(curve));
    }
  }

  private List<GrowthLine> linesOf(GrowthCurve curve) throws InterruptedException {
    Map<GrowthFigure, List<Mark>> lines = new LinkedHashMap<>();
    for (GrowthPoint point : curve.points(records)) {
      Measured measured = tryToMeasure(curve.label() + "=" + point.x(), point);
      for (GrowthFigure figure : figures()) {
        lines
            .computeIfAbsent(figure, f -> new ArrayList<>())
            .add(
                new Mark(
                    point.x(),
                    point.work(),
                    Optional.ofNullable(measured.figures.get(figure)),
                    measured.trouble));
      }
    }
    List<GrowthLine> all = new ArrayList<>();
    lines.forEach((figure, marks) -> all.add(new GrowthLine(curve, figure, marks)));
    return all;
  }

  /** What a point showed: figures, or why there are none. */
  private record Measured(Map<GrowthFigure, Spread> figures, String trouble) {}

  private Measured tryToMeasure(String what, GrowthPoint point) throws InterruptedException {
    try {
      return new Measured(measure(what, point), "");
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) {
      String trouble = Trouble.of(e);
      progress.accept(what + " failed: " + trouble);
      return new Measured(Map.of(), trouble);
    }
  }

  private static List<GrowthFigure> figures() {
    List<GrowthFigure> figures = new ArrayList<>();
    for (Workload workload : Workload.values()) {
      figures.add(new GrowthFigure(workload, Kind.THROUGHPUT));
      figures.add(new GrowthFigure(workload, Kind.P99));
    }
    return figures;
  }

  private Map<GrowthFigure, Spread> measure(String what, GrowthPoint point) throws Exception {
    progress.accept(what + ": starting a cluster");
    try (ClusterSource.Started cluster = clusters.start(point.spreading().shards());
        SpreadRecords loaded =
            SpreadRecords.load(
                cluster.endpoints(),
                point.spreading(),
                line -> progress.accept(what + ": " + line))) {
      Map<GrowthFigure, Spread> measured = new HashMap<>();
      for (Workload workload : Workload.values()) {
        progress.accept(what + ": measuring " + workload.label());
        try (Running running = workload.on(loaded)) {
          warmUp(running);
          Spread throughput = spread(() -> running.measure(rounds.length()));
          double load = LOAD * throughput.median();
          measured.put(new GrowthFigure(workload, Kind.THROUGHPUT), throughput);
          measured.put(
              new GrowthFigure(workload, Kind.P99),
              spread(() -> running.latencyAt(load, rounds.length()).orElseThrow().p99Micros()));
        }
      }
      return measured;
    }
  }

  /**
   * Every cluster is new, and its processes compile what they run, for longer than a round: so each
   * is warmed up until it has not become faster for some rounds.
   */
  private void warmUp(Running running) throws Exception {
    double fastest = 0;
    int steady = 0;
    for (int round = 0; round < rounds.warmUps() && steady < STEADY_ROUNDS; round++) {
      double perSecond = running.measure(rounds.length());
      steady = perSecond < fastest * FASTER ? steady + 1 : 0;
      fastest = Math.max(fastest, perSecond);
    }
  }

  private Spread spread(Callable<Double> round) throws Exception {
    List<Double> figures = new ArrayList<>();
    for (int i = 0; i < rounds.counted(); i++) {
      figures.add(Spread.positive(round.call()));
    }
    return Spread.of(figures);
  }
}
