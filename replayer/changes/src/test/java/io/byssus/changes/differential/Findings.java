package io.byssus.changes.differential;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The differences of a run, grouped by kind, and how much was compared. */
final class Findings {
  private static final int EXAMPLES = Integer.getInteger("examples", 2);

  private final Map<String, List<String>> byKind = new TreeMap<>();
  private long statements;
  private long rejected;
  private long rows;
  private long values;

  void add(String kind, String example) {
    if (!byKind.containsKey(kind) || byKind.get(kind).size() < EXAMPLES) {
      // The report comes only at the end of a long run.
      System.out.println("DIFFERENCE " + kind + ": " + example);
    }
    byKind.computeIfAbsent(kind, k -> new ArrayList<>()).add(example);
  }

  void executed(long accepted, long rejected) {
    this.statements += accepted;
    this.rejected += rejected;
  }

  void compared(int rows, int columns) {
    this.rows += rows;
    this.values += (long) rows * columns;
  }

  long rows() {
    return rows;
  }

  String counts() {
    return String.format(
        Locale.ROOT,
        "%,d statements (and %,d that the server rejected), %,d rows and %,d values compared",
        statements,
        rejected,
        rows,
        values);
  }

  /** Empty if nothing differed. */
  String report() {
    var text = new StringBuilder();
    byKind.forEach(
        (kind, examples) -> {
          text.append('\n').append(examples.size()).append(" x ").append(kind);
          examples.stream()
              .sorted(Comparator.comparingInt(String::length))
              .limit(EXAMPLES)
              .forEach(example -> text.append("\n    ").append(example));
        });
    return text.toString();
  }

  static String shortened(String text, int length) {
    return text == null || text.length() <= length ? text : text.substring(0, length) + "...";
  }
}
