package io.byssus.bench.report;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.bench.engine.CaseResult;
import io.byssus.bench.engine.CaseResult.Figures;
import io.byssus.bench.engine.Cost;
import io.byssus.bench.engine.LatencyCurve;
import io.byssus.bench.engine.Spread;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The report of benchmark cases: one row for each baseline of each case. */
public final class CaseReport implements Report<CaseResult> {
  private static final int RATE_STEPS = 5;
  private static final String INTRODUCTION =
      """
      <p>Each case runs several rounds. A round measures Byssus and a baseline in turn, and gives
      the ratio of Byssus's result to the baseline's result. The table shows the median of the
      rounds and the range of the ratio. In the latency plots, a request's latency starts at its
      scheduled send time.</p>
      """;

  private final List<CaseResult> rows = new ArrayList<>();

  @Override
  public String add(CaseResult row) {
    rows.add(row);
    if (row.figures().isEmpty()) {
      return row.title() + " " + trouble(row);
    }
    Figures figures = row.figures().get();
    return "%s: Byssus %s, baseline %s (%s), ratio %s"
        .formatted(
            row.name(),
            Figure.of(figures.subject().median()),
            Figure.of(figures.ceiling().median()),
            row.unit(),
            Figure.of(figures.ratio().median()));
  }

  @Override
  public boolean failed() {
    return rows.stream().anyMatch(CaseResult::failed);
  }

  @Override
  public List<ObjectNode> json() {
    ReferenceNotes notes = ReferenceNotes.of(rows);
    return rows.stream().map(row -> CaseJson.of(row, notes)).toList();
  }

  @Override
  public ResultTable table() {
    ResultTable table =
        new ResultTable(
            "case",
            "against",
            ">Byssus",
            ">baseline",
            "unit",
            ">ratio",
            ">min",
            ">max",
            "target",
            "reached");
    for (CaseResult row : rows) {
      Optional<Spread> ratio = row.figures().map(Figures::ratio);
      table.add(
          List.of(
              row.name(),
              row.ceilingName(),
              row.figures().map(all -> Figure.of(all.subject().median())).orElse(row.status()),
              Figure.of(row.figures().map(Figures::ceiling), Spread::median),
              row.unit(),
              Figure.of(ratio, Spread::median),
              Figure.of(ratio, Spread::min),
              Figure.of(ratio, Spread::max),
              row.target().toString(),
              !row.target().isSet() ? "–" : row.reached() ? "yes" : "no"),
          row.measured() + (ratio.isPresent() ? "" : "; " + trouble(row)));
    }
    return table;
  }

  @Override
  public List<String> notes() {
    List<String> lines = new ArrayList<>();
    ResultTable costs = costs();
    if (!costs.isEmpty()) {
      lines.add("");
      lines.addAll(costs.text().lines());
    }
    baselineNotes().forEach(lines::add);
    return lines;
  }

  @Override
  public String page() {
    Page page = new Page().add(INTRODUCTION).add(table().html());
    ResultTable costs = costs();
    if (!costs.isEmpty()) {
      page.heading("Each system at its peak throughput").add(costs.html());
    }
    baselineNotes().forEach(page::paragraph);
    page.heading("Ratio of each case, relative to its target").add(RatioPlot.of(rows));
    for (CaseResult row : rows) {
      if (!row.curves().isEmpty()) {
        page.heading("Latency by request rate: " + row.title()).add(latencyPlot(row.curves()));
      }
    }
    return page.end();
  }

  private static String trouble(CaseResult row) {
    return row.status() + ": " + row.trouble();
  }

  private Stream<String> baselineNotes() {
    return Stream.concat(PeerNotes.lines(rows).stream(), ReferenceNotes.of(rows).lines().stream());
  }

  /** One row for each system whose cost was measured. */
  private ResultTable costs() {
    // A set, because each row of a case repeats the cost of Byssus.
    Set<List<String>> systems = new LinkedHashSet<>();
    for (CaseResult row : rows) {
      if (row.figures().isPresent()) {
        Figures all = row.figures().get();
        all.subjectCost()
            .ifPresent(cost -> systems.add(cells(row, row.subjectName(), all.subject(), cost)));
        all.ceilingCost()
            .ifPresent(cost -> systems.add(cells(row, row.ceilingName(), all.ceiling(), cost)));
      }
    }
    var table = new ResultTable("case", "system", "ops/s", "p99 ms", "cpu us/op", "guarantee");
    systems.forEach(cells -> table.add(cells, ""));
    return table;
  }

  private static List<String> cells(CaseResult row, String system, Spread rate, Cost cost) {
    return List.of(
        row.name(),
        system,
        Figure.of(rate.median()),
        cost.p99Millis().isPresent() ? Figure.of(cost.p99Millis().getAsDouble()) : "–",
        Figure.of(cost.cpuMicros()),
        cost.guarantee());
  }

  private static String latencyPlot(List<LatencyCurve> curves) {
    List<LinePlot.Series> series = new ArrayList<>();
    double maxRate = 1;
    for (LatencyCurve curve : curves) {
      series.add(
          new LinePlot.Series(
              curve.contender() + ": p99 solid, p50 dashed",
              points(curve, LatencyCurve.Point::p99Micros),
              points(curve, LatencyCurve.Point::p50Micros)));
      for (LatencyCurve.Point point : curve.points()) {
        maxRate = Math.max(maxRate, point.perSecond());
      }
    }
    long step = (long) Math.ceil(maxRate / RATE_STEPS);
    List<Long> ticks = LongStream.rangeClosed(0, RATE_STEPS).mapToObj(i -> i * step).toList();
    return LinePlot.of("µs", new LinePlot.Axis("requests per second", false, ticks), series);
  }

  private static List<LinePlot.Point> points(
      LatencyCurve curve, ToDoubleFunction<LatencyCurve.Point> latency) {
    List<LinePlot.Point> points = new ArrayList<>();
    for (LatencyCurve.Point point : curve.points()) {
      double micros = Math.max(1, latency.applyAsDouble(point));
      points.add(new LinePlot.Point(point.perSecond(), new Spread(micros, micros, micros)));
    }
    return points;
  }
}
