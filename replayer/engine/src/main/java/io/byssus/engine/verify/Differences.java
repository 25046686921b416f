package io.byssus.engine.verify;

import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** How a table and its mirror differ. */
public final class Differences {
  private static final int SAMPLES = 10;

  /** How a row differs. */
  enum Kind {
    ONLY_IN_TABLE("only in the table"),
    ONLY_IN_MIRROR("only in the mirror"),
    DIFFERENT("different");

    private final String text;

    Kind(String text) {
      this.text = text;
    }
  }

  private static final class Found {
    private final List<String> samples = new ArrayList<>();
    private long count;
  }

  private final TableName table;
  private final Map<Kind, Found> found = new EnumMap<>(Kind.class);
  private long compared;
  private long repaired;
  private long unsettled;
  private boolean repairing;

  Differences(TableName table) {
    this.table = table;
  }

  public void compared(int rows) {
    compared += rows;
  }

  void add(RowKey row, Kind kind) {
    Found of = found.computeIfAbsent(kind, k -> new Found());
    of.count++;
    if (of.samples.size() < SAMPLES) {
      of.samples.add(
          row.sortKey().isEmpty() ? row.partitionKey() : row.partitionKey() + "/" + row.sortKey());
    }
  }

  /** Rows that differed do no more. */
  void repaired(int rows) {
    repaired += rows;
    repairing = true;
  }

  /** Rows that changed each time they were looked at. */
  void unsettled(int rows) {
    unsettled += rows;
  }

  /** How many rows were compared. */
  public long compared() {
    return compared;
  }

  /** How many rows differed. */
  public long count() {
    return found.values().stream().mapToLong(of -> of.count).sum();
  }

  /** How many rows differ still. */
  public long left() {
    return count() - repaired;
  }

  /** A few lines for people; empty where there is nothing to say. */
  public List<String> lines() {
    return lines("the database");
  }

  /** As {@link #lines()}, for a copy of something else. */
  public List<String> lines(String original) {
    List<String> lines = new ArrayList<>();
    if (count() > 0) {
      lines.add(
          table
              + ": "
              + number(count())
              + (repaired == 0
                  ? " differ from " + original
                  : " differed, " + number(repaired) + " of them were repaired"));
      found.forEach(
          (kind, of) ->
              lines.add(
                  "  "
                      + kind.text
                      + ": "
                      + String.join(", ", of.samples)
                      + (of.count > of.samples.size()
                          ? " and " + number(of.count - of.samples.size()) + " more"
                          : "")));
    }
    if (repairing && left() > 0) {
      lines.add(
          table
              + ": "
              + number(left())
              + " rows still differ from "
              + original
              + " after the repair; check 'byssus dead-letters' and whether another program writes"
              + " to the copy, or report a bug with their column types");
    }
    if (unsettled > 0) {
      lines.add(
          table
              + ": "
              + number(unsettled)
              + " rows could not be compared because they kept changing");
    }
    return lines;
  }

  public static String number(long count) {
    return String.format(Locale.ROOT, "%,d", count);
  }
}
