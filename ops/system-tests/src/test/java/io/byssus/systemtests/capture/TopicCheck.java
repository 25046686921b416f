package io.byssus.systemtests.capture;

import io.byssus.systemtests.capture.Journal.Change;
import io.byssus.systemtests.capture.TopicReader.Seen;
import io.byssus.testkit.Violation;
import io.byssus.testkit.Violations;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Holds the topics against what the writers committed: of each row, a reader sees every change once
 * and in its order, also during requested snapshots. Only the first snapshot replaces changes.
 *
 * <p>Every transaction changes its writer's row, so that row shows where the binlog's changes
 * start.
 */
final class TopicCheck {
  private final TopicReader reader;
  private final List<Journal> journals;
  private final Violations violations;
  private long seen;

  TopicCheck(TopicReader reader, List<Journal> journals, Violations violations) {
    this.reader = reader;
    this.journals = journals;
    this.violations = violations;
  }

  /** Checks all topics; returns how many changes of rows they hold. */
  long run() {
    Map<Journal, Long> starts = starts();
    for (String table : List.of(Row.WRITERS, Row.ORDERS, Row.LINES)) {
      Map<Row, RowCheck> rows = new HashMap<>();
      for (Journal journal : journals) {
        for (Row row : journal.rows()) {
          if (row.table().equals(table)) {
            rows.put(row, new RowCheck(row, journal, starts.get(journal)));
          }
        }
      }
      reader.changes(
          table,
          (row, change) -> {
            seen++;
            RowCheck check = rows.get(row);
            if (check == null) {
              violations.found(Violation.NEVER_WRITTEN, row + ": " + change);
            } else {
              check.see(change);
            }
          });
      rows.values().forEach(RowCheck::end);
    }
    return seen;
  }

  /** For each writer, the first transaction that came from the binlog. */
  private Map<Journal, Long> starts() {
    Map<Row, Long> first = new HashMap<>();
    reader.changes(
        Row.WRITERS,
        (row, change) -> {
          if (!change.snapshot()) {
            first.putIfAbsent(row, Journal.transaction(change.after()));
          }
        });
    Map<Journal, Long> starts = new HashMap<>();
    for (int writer = 0; writer < journals.size(); writer++) {
      starts.put(journals.get(writer), first.getOrDefault(Row.writer(writer), Long.MAX_VALUE));
    }
    return starts;
  }

  /** Follows one row. */
  private final class RowCheck {
    private final Row row;
    private final long start;
    private final List<Change> changes;
    private int next;
    private long newest = -1;

    RowCheck(Row row, Journal journal, long start) {
      this.row = row;
      this.start = start;
      this.changes = journal.of(row);
    }

    void see(Seen change) {
      int index = find(change);
      if (index < 0) {
        violations.found(Violation.NEVER_WRITTEN, row + ": " + change);
      } else if (change.snapshot()) {
        if (index < newest) {
          violations.found(Violation.WENT_BACK, row + ": " + change);
        }
        newest = Math.max(newest, index);
      } else if (index < next || index <= newest) {
        violations.found(Violation.APPLIED_TWICE, row + ": " + change);
      } else {
        skip(index, change.where());
        next = index + 1;
        newest = index;
      }
    }

    void end() {
      skip(changes.size(), "the end");
    }

    private void skip(int to, String before) {
      for (; next < to; next++) {
        if (changes.get(next).transaction() >= start) {
          violations.found(
              Violation.LOST, row + ": " + changes.get(next) + " is missing before " + before);
        }
      }
    }

    /** Numbers are never used again: so a row's state says which change made it. */
    private int find(Seen change) {
      int first = next < changes.size() && is(changes.get(next), change) ? next : 0;
      for (int i = first; i < changes.size(); i++) {
        if (is(changes.get(i), change)) {
          return i;
        }
      }
      return -1;
    }

    private static boolean is(Change one, Seen change) {
      return one.after() == change.after()
          && (change.snapshot() || one.before() == change.before());
    }
  }
}
