package io.byssus.bench.report;

import io.byssus.bench.engine.CaseResult;
import io.byssus.bench.engine.Spread;
import java.util.List;

/**
 * Ratios by case, as parts of their targets: a bar to the median, a line from the smallest to the
 * largest, and the target, at which all bars can be compared.
 */
final class RatioPlot {
  private static final int LABELS = 330;
  private static final int WIDTH = 900;
  private static final int ROW = 26;
  private static final double LEAST_SCALE = 2;

  private RatioPlot() {}

  static String of(List<CaseResult> rows) {
    List<CaseResult> measured =
        rows.stream()
            .filter(row -> row.figures().isPresent() && row.target().isSet())
            .filter(row -> !row.target().isZero())
            .toList();
    double scale =
        measured.stream()
            .mapToDouble(row -> row.figures().get().ratio().max() / row.target().ratio())
            .reduce(LEAST_SCALE, Math::max);
    Svg svg = new Svg(WIDTH, ROW * (measured.size() + 1));
    int y = 0;
    for (CaseResult row : measured) {
      Spread ratio = row.figures().get().ratio();
      double target = row.target().ratio();
      double middle = y + ROW / 2.0;
      svg.text(Svg.BLACK, 0, middle + 4, "start", row.title());
      double length = x(ratio.median() / target, scale) - LABELS;
      svg.add(
          "<rect x=\"%d\" y=\"%d\" width=\"%.1f\" height=\"%d\" fill=\"%s\"/>",
          LABELS, y + 5, length, ROW - 10, row.reached() ? Svg.BLUE : Svg.RED);
      double min = x(ratio.min() / target, scale);
      svg.line(Svg.BLACK, false, min, middle, x(ratio.max() / target, scale), middle);
      y += ROW;
    }
    svg.line(Svg.BLACK, true, x(1, scale), 0, x(1, scale), y);
    svg.text(Svg.BLACK, x(1, scale) + 4, y + 14, "start", "target");
    return svg.end();
  }

  private static double x(double partOfTarget, double scale) {
    return LABELS + (WIDTH - LABELS) * partOfTarget / scale;
  }
}
