package io.byssus.bench.report;

import java.util.List;
import java.util.Locale;

/** Builds an SVG element. Coordinates are pixels from the top left corner. */
final class Svg {
  static final String BLUE = "#3b7dd8";
  static final String RED = "#c2506b";
  static final String BLACK = "#222";

  /** The colours of a plot's series, in order. */
  static final List<String> COLOURS = List.of(BLUE, RED, "#2a9d6f");

  private final StringBuilder svg = new StringBuilder();

  Svg(int width, int height) {
    add("<svg width=\"%d\" height=\"%d\">", width, height);
  }

  /** Draws a line through points, given as x, y, x, y and so on. */
  void line(String colour, boolean dashed, double... coordinates) {
    StringBuilder points = new StringBuilder();
    for (int i = 0; i < coordinates.length; i += 2) {
      points.append(String.format(Locale.ROOT, "%.1f,%.1f ", coordinates[i], coordinates[i + 1]));
    }
    add(
        "<polyline points=\"%s\" fill=\"none\" stroke=\"%s\"%s/>",
        points.toString().strip(), colour, dashed ? " stroke-dasharray=\"4\"" : "");
  }

  /** Draws text whose {@code anchor}, "start" or "middle", is at x. */
  void text(String colour, double x, double y, String anchor, String text) {
    add(
        "<text x=\"%.1f\" y=\"%.1f\" text-anchor=\"%s\" fill=\"%s\">%s</text>",
        x, y, anchor, colour, Page.escaped(text));
  }

  /** Appends an element without escaping it. */
  void add(String format, Object... values) {
    svg.append(String.format(Locale.ROOT, format, values)).append('\n');
  }

  String end() {
    return svg + "</svg>\n";
  }
}
