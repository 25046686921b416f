package io.byssus.bench.report;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.bench.engine.Spread;
import io.byssus.bench.growth.GrowthCurve;
import io.byssus.bench.growth.GrowthFigure.Kind;
import io.byssus.bench.growth.GrowthLine;
import io.byssus.bench.growth.GrowthLine.Mark;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;

/** The report of growth curves. A result consists of the lines of one curve, at least one. */
public final class GrowthReport implements Report<List<GrowthLine>> {
  private static final String INTRODUCTION =
      """
      <p>This report shows how the cost of an operation changes as one parameter grows. The tables
      give the median and the range of several rounds.</p>
      <p>Read throughput is measured with 64 point reads in flight. Write throughput is measured
      with as many streamed writes in flight as the writer allows, until a replica has applied
      them. The p99 latency is measured at half of the peak throughput, and starts at each
      request's scheduled send time.</p>
      <p>The cost of an operation is either its latency or the inverse of its throughput. The
      relative cost is the cost divided by the cost at the parameter's smallest value. The target
      is that cost grows at most in proportion to the parameter (for value-size, to the size of
      key and value together). The cost of a point read must not grow with the number of
      namespaces.</p>
      """;

  private final List<List<GrowthLine>> curves = new ArrayList<>();

  @Override
  public String add(List<GrowthLine> lines) {
    curves.add(lines);
    return verdict(lines);
  }

  @Override
  public boolean failed() {
    return allLines().stream()
        .flatMap(line -> line.marks().stream())
        .anyMatch(mark -> mark.figures().isEmpty());
  }

  /**
   * One object for each point: {@code curve}, {@code x}, {@code figure} ({@code get-throughput},
   * {@code get-p99} and the like), {@code unit}, {@code median}, {@code min} and {@code max} (of
   * the rounds), {@code rise} (the cost relative to the first point), {@code growth} ({@code
   * first}, {@code flat}, {@code at_most_linear}, {@code worse} or {@code unknown}), {@code bound}
   * (the line's target: {@code linear} or {@code not_at_all}) and {@code reached} (for the whole
   * line). A value that was not measured is null, and {@code trouble} gives the reason.
   */
  @Override
  public List<ObjectNode> json() {
    return allLines().stream()
        .flatMap(line -> line.marks().stream().map(mark -> object(line, mark)))
        .toList();
  }

  @Override
  public ResultTable table() {
    return tableOf(allLines(), "x");
  }

  @Override
  public String page() {
    Page page = new Page().add(INTRODUCTION);
    for (List<GrowthLine> lines : curves) {
      GrowthCurve curve = lines.get(0).curve();
      page.heading(curve.label()).paragraph(verdict(lines));
      page.add(plot("throughput", lines, Kind.THROUGHPUT)).add(plot("p99", lines, Kind.P99));
      page.add(tableOf(lines, curve.axis()).html());
    }
    return page.end();
  }

  private List<GrowthLine> allLines() {
    return curves.stream().flatMap(List::stream).toList();
  }

  private static ObjectNode object(GrowthLine line, Mark mark) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("curve", line.curve().label()).put("x", mark.x());
    json.put("figure", line.figure().name()).put("unit", line.figure().unit());
    json.put("median", mark.figures().map(Spread::median).orElse(null));
    json.put("min", mark.figures().map(Spread::min).orElse(null));
    json.put("max", mark.figures().map(Spread::max).orElse(null));
    json.put("rise", line.rise(mark).stream().boxed().findAny().orElse(null));
    json.put("growth", line.growth(mark).name().toLowerCase(Locale.ROOT));
    json.put("bound", line.bound().name().toLowerCase(Locale.ROOT));
    json.put("reached", line.reached());
    if (!mark.trouble().isEmpty()) {
      json.put("trouble", mark.trouble());
    }
    return json;
  }

  private static ResultTable tableOf(List<GrowthLine> lines, String xTitle) {
    ResultTable table =
        new ResultTable(
            "curve",
            "figure",
            ">" + xTitle,
            ">median",
            ">min",
            ">max",
            "unit",
            ">relative cost",
            "growth",
            "target",
            "reached");
    for (GrowthLine line : lines) {
      for (Mark mark : line.marks()) {
        table.add(
            List.of(
                line.curve().label(),
                line.figure().name(),
                Figure.of(mark.x()),
                mark.figures().map(figures -> Figure.of(figures.median())).orElse("failed"),
                Figure.of(mark.figures(), Spread::min),
                Figure.of(mark.figures(), Spread::max),
                line.figure().unit(),
                relativeCost(line, mark),
                line.growth(mark).toString(),
                line.bound().toString(),
                line.reached() ? "yes" : "no"),
            mark.figures().isPresent() ? "" : "failed: " + mark.trouble());
      }
    }
    return table;
  }

  private static String plot(String title, List<GrowthLine> lines, Kind kind) {
    List<LinePlot.Series> series = new ArrayList<>();
    for (GrowthLine line : lines) {
      if (line.figure().kind() == kind) {
        List<LinePlot.Point> points = new ArrayList<>();
        for (Mark mark : line.marks()) {
          mark.figures().ifPresent(figures -> points.add(new LinePlot.Point(mark.x(), figures)));
        }
        String legend = line.figure().workload().label() + ", " + line.figure().unit();
        series.add(new LinePlot.Series(legend, points, List.of()));
      }
    }
    List<Long> ticks = lines.get(0).marks().stream().map(Mark::x).toList();
    return LinePlot.of(title, new LinePlot.Axis(lines.get(0).curve().axis(), true, ticks), series);
  }

  /** A curve reaches its target if all its lines do. */
  private static String verdict(List<GrowthLine> lines) {
    String missed =
        lines.stream()
            .filter(line -> !line.reached())
            .map(GrowthReport::missed)
            .collect(joining("; "));
    return lines.get(0).curve().label()
        + (missed.isEmpty() ? ": target reached" : ": target not reached: " + missed);
  }

  private static String missed(GrowthLine line) {
    String axis = line.curve().axis();
    String costs =
        line.marks().stream()
            .map(m -> "%s (%s: %s)".formatted(relativeCost(line, m), axis, Figure.of(m.x())))
            .collect(joining(", "));
    return "for %s, the cost per operation must be %s, but the relative costs are %s"
        .formatted(line.figure().name(), line.bound(), costs);
  }

  private static String relativeCost(GrowthLine line, Mark mark) {
    OptionalDouble rise = line.rise(mark);
    return rise.isPresent() ? "× " + Figure.of(rise.getAsDouble()) : "–";
  }
}
