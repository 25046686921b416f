package io.byssus.changes.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.tables.ColumnUse;
import io.byssus.tables.Cut;
import io.byssus.tables.LoggedRow;
import java.util.List;
import java.util.Set;

/** Checks that the column n of two tables has the sum 0 at every cut that covers it. */
final class CutSums {
  private static final ColumnUse USE = new ColumnUse(Set.of("n"), false);

  private final Mirrors mirrors;
  private final String[] tables;
  private final List<String> topics;

  /** The sum of the first table at the last such cut; negative before the first. */
  int first = -1;

  private boolean held;

  CutSums(Mirrors mirrors, String... tables) throws Exception {
    this.mirrors = mirrors;
    this.tables = tables;
    topics = mirrors.capture.requestCuts(tables);
    mirrors.capture.onCut = this::check;
  }

  /** Polls until a cut has this sum in the first table. */
  void await(int sum) throws Exception {
    mirrors.untilEquals(
        sum,
        () -> {
          mirrors.capture.requestCuts(tables);
          return first;
        });
  }

  /** Polls until a new cut names the second table as one that cannot be captured. */
  void awaitHold() throws Exception {
    held = false;
    mirrors.untilEquals(
        true,
        () -> {
          mirrors.capture.requestCuts(tables);
          return held;
        });
  }

  private void check(Cut cut) {
    held = cut.isUncapturable(topics.get(1));
    if (topics.stream().allMatch(topic -> cut.covers(topic, USE))) {
      first = sum(0, cut);
      assertEquals(-first, sum(1, cut), "the cut is at no commit");
    }
  }

  private int sum(int table, Cut cut) {
    List<Long> ends = cut.offsets().get(topics.get(table));
    return mirrors.rowsBefore(tables[table], ends, value -> LoggedRow.overlay(value, USE)).stream()
        .mapToInt(row -> Integer.parseInt(row.get("n")))
        .sum();
  }
}
