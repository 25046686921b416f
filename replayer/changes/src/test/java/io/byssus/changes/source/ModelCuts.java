package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.changes.database.ChangeStream;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.Cut;
import io.byssus.tables.StaleColumns;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Runs the {@link CutPlanner}s of {@link CopyModel}. At each cut, the topic must equal the table at
 * a commit that is not before the previous cut's, apart from the stale columns.
 */
final class ModelCuts {
  private static final String TOPIC = "rows";
  private static final ColumnUse KEYS = new ColumnUse(Set.of("a", "b"), false);

  private final ModelDatabase database;
  private final List<Map<String, Integer>> history;
  private final Set<CopyRule> omitted;
  private CutPlanner planner;
  private boolean beginning;
  private int commit;
  private long offset = -1;

  /** {@code history} has the topic's rows before each offset. */
  ModelCuts(ModelDatabase database, List<Map<String, Integer>> history, Set<CopyRule> omitted) {
    this.database = database;
    this.history = history;
    this.omitted = omitted;
  }

  void start(ChangeStream stream, TableTopics topics, DueCopies due) {
    planner =
        new CutPlanner(
            stream,
            topics,
            table ->
                !omitted.contains(CopyRule.CUT_OMITS_UNSETTLED)
                        && !(beginning && omitted.contains(CopyRule.UNSETTLED_AT_COMMIT))
                    ? due.stale(table)
                    : StaleColumns.NONE,
            table -> false,
            () -> 0);
  }

  /** Whether the stream must now report its own position as the end of the log. */
  boolean ignoresEnd() {
    return beginning && omitted.contains(CopyRule.CUT_AFTER_START);
  }

  void begin(boolean requested) {
    if (requested) {
      planner.request(TOPIC);
    }
    beginning = true;
    planner
        .begin()
        .map(cut -> Cut.fromJson(cut.toJson()))
        .filter(cut -> cut.covers(TOPIC, KEYS))
        .ifPresent(
            cut -> check(cut.offsets().get(TOPIC).get(0), cut.covers(TOPIC, ColumnUse.WHOLE_ROWS)));
    beginning = false;
  }

  private void check(long next, boolean values) {
    Map<String, Integer> rows = history.get((int) next);
    assertTrue(next >= offset, "a cut went back");
    offset = next;
    commit =
        database.commits.tailMap(commit, true).entrySet().stream()
            .filter(
                each ->
                    values
                        ? each.getValue().equals(rows)
                        : each.getValue().keySet().equals(rows.keySet()))
            .findFirst()
            .orElseThrow(() -> new AssertionError("the cut at " + next + " is at no commit"))
            .getKey();
  }

  /** Reports that the event before a position has been added to this many records. */
  void streamed(int position, int records) {
    planner.changed();
    if (database.commits.containsKey(position) || omitted.contains(CopyRule.CUT_AT_COMMIT)) {
      planner.committed(records);
    }
  }

  CutPlanner planner() {
    return planner;
  }

  /** Whether the last cut is at the end of the topic. */
  boolean isAtEnd() {
    return offset == history.size() - 1;
  }
}
