package io.byssus.bench.report;

import io.byssus.bench.engine.Spread;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.DoubleStream;

/** Plots series on a logarithmic y axis: a line through the medians, and each point's range. */
final class LinePlot {
  private static final int WIDTH = 640;
  private static final int HEIGHT = 300;
  private static final int LEFT = 100;
  private static final int RIGHT = WIDTH - 40;
  private static final int TOP = 60;
  private static final int BOTTOM = HEIGHT - 50;
  private static final int LEGEND_ROW = 16;

  /** A point whose y values are positive. */
  record Point(double x, Spread y) {}

  /** A series with a solid line, and a dashed line of the same colour, which may be empty. */
  record Series(String legend, List<Point> solid, List<Point> dashed) {}

  /**
   * The x axis, which reaches from the first tick to the last.
   *
   * @param ticks in ascending order; at least one
   */
  record Axis(String title, boolean logarithmic, List<Long> ticks) {
    private double pixel(double x) {
      double first = scaled(ticks.get(0));
      double length = Math.max(1, scaled(ticks.get(ticks.size() - 1)) - first);
      return LEFT + (RIGHT - LEFT) * (scaled(x) - first) / length;
    }

    private double scaled(double x) {
      return logarithmic ? Math.log10(x) : x;
    }
  }

  private final Svg svg = new Svg(WIDTH, HEIGHT);
  private final Axis axis;
  private final int lowestDecade;
  private final int decades;

  private LinePlot(Axis axis, List<Series> series) {
    this.axis = axis;
    List<Point> points = new ArrayList<>();
    for (Series each : series) {
      points.addAll(each.solid());
      points.addAll(each.dashed());
    }
    double min = points.stream().mapToDouble(point -> point.y().min()).min().orElse(1);
    double max = points.stream().mapToDouble(point -> point.y().max()).max().orElse(1);
    this.lowestDecade = (int) Math.floor(Math.log10(min));
    this.decades = Math.max(1, (int) Math.ceil(Math.log10(max)) - lowestDecade);
  }

  static String of(String yTitle, Axis axis, List<Series> series) {
    LinePlot plot = new LinePlot(axis, series);
    plot.drawAxes(yTitle);
    for (int i = 0; i < series.size(); i++) {
      String colour = Svg.COLOURS.get(i % Svg.COLOURS.size());
      plot.draw(series.get(i).solid(), colour, false);
      plot.draw(series.get(i).dashed(), colour, true);
      plot.svg.text(colour, LEFT, 12 + LEGEND_ROW * i, "start", series.get(i).legend());
    }
    return plot.svg.end();
  }

  private void drawAxes(String yTitle) {
    for (int decade = lowestDecade; decade <= lowestDecade + decades; decade++) {
      double value = Math.pow(10, decade);
      svg.line("#ddd", false, LEFT, y(value), RIGHT, y(value));
      svg.text(Svg.BLACK, 0, y(value) + 4, "start", Figure.of(value));
    }
    for (long tick : axis.ticks()) {
      svg.text(Svg.BLACK, axis.pixel(tick), BOTTOM + 18, "middle", Figure.of(tick));
    }
    svg.text(Svg.BLACK, (LEFT + RIGHT) / 2.0, HEIGHT - 8, "middle", axis.title());
    svg.text(Svg.BLACK, 0, 12, "start", yTitle);
  }

  private void draw(List<Point> points, String colour, boolean dashed) {
    DoubleStream.Builder medians = DoubleStream.builder();
    for (Point point : points) {
      double x = axis.pixel(point.x());
      double median = y(point.y().median());
      medians.add(x).add(median);
      svg.line(colour, false, x, y(point.y().min()), x, y(point.y().max()));
      svg.add("<circle cx=\"%.1f\" cy=\"%.1f\" r=\"3\" fill=\"%s\"/>", x, median, colour);
    }
    svg.line(colour, dashed, medians.build().toArray());
  }

  private double y(double value) {
    return BOTTOM - (BOTTOM - TOP) * (Math.log10(value) - lowestDecade) / decades;
  }
}
