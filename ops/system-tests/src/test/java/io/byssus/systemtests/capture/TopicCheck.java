package io.byssus.systemtests.capture;

import io.byssus.systemtests.capture.Journal.Change;
import io.byssus.systemtests.capture.TopicReader.Seen;
import io.byssus.testkit.Violation;
import io.byssus.testkit.Violations;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Holds the topics against what the writers committed: of each row, a reader sees every change once
 * and in its order. The exception are changes between the end of what was read of the binlog and a
 * snapshot of everything: there the reader sees what they came to.
 *
 * <p>Every transaction changes its writer's row last, so a jump in that row's changes shows which
 * transactions were skipped. Only the start and each request for all tables may cause one jump.
 */
final class TopicCheck {
  private final TopicReader reader;
  private final List<Journal> journals;
  private final Requests requests;
  private final Violations violations;
  private long seen;

  /**
   * Transactions that a snapshot stands for.
   *
   * @param after the last one before them, which may have been read in part
   * @param upTo the last of them
   */
  private record Gap(long after, long upTo) {}

  /**
   * The requests for a snapshot of all tables.
   *
   * @param captured for each writer, a transaction that was captured before the first request
   */
  record Requests(int count, List<Long> captured) {}

  TopicCheck(TopicReader reader, List<Journal> journals, Requests requests, Violations violations) {
    this.requests = requests;
    this.reader = reader;
    this.journals = journals;
    this.violations = violations;
  }

  /** Checks all topics; returns how many changes of rows they hold. */
  long run() {
    Map<Journal, List<Gap>> gaps = gaps();
    for (String table : List.of(Row.WRITERS, Row.ORDERS, Row.LINES)) {
      Map<Row, RowCheck> rows = new HashMap<>();
      for (Journal journal : journals) {
        for (Row row : journal.rows()) {
          if (row.table().equals(table)) {
            rows.put(row, new RowCheck(row, journal, gaps.get(journal)));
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

  private Map<Journal, List<Gap>> gaps() {
    Map<Row, List<Long>> streamed = new HashMap<>();
    reader.changes(
        Row.WRITERS,
        (row, change) -> {
          if (!change.snapshot()) {
            streamed
                .computeIfAbsent(row, any -> new ArrayList<>())
                .add(Journal.transaction(change.after()));
          }
        });
    Map<Journal, List<Gap>> gaps = new HashMap<>();
    for (int writer = 0; writer < journals.size(); writer++) {
      List<Long> transactions = streamed.getOrDefault(Row.writer(writer), List.of());
      gaps.put(journals.get(writer), gaps(writer, transactions));
    }
    return gaps;
  }

  /** Returns the jumps that are allowed. The changes of any other are then reported as lost. */
  private List<Gap> gaps(int writer, List<Long> streamed) {
    List<Gap> gaps = new ArrayList<>();
    long last = -1;
    for (int i = 0; i <= streamed.size(); i++) {
      long now = i < streamed.size() ? streamed.get(i) : Long.MAX_VALUE;
      boolean requested = last >= requests.captured.get(writer) && gaps.size() <= requests.count;
      if (i == 0 || (requested && journals.get(writer).next(last) < now)) {
        gaps.add(new Gap(last, now - 1));
      }
      last = now;
    }
    return gaps;
  }

  /** Follows one row. */
  private final class RowCheck {
    private final Row row;
    private final List<Gap> gaps;
    private final List<Change> changes;
    private int next;
    private long newest = -1;

    RowCheck(Row row, Journal journal, List<Gap> gaps) {
      this.row = row;
      this.gaps = gaps;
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
        long transaction = changes.get(next).transaction();
        if (gaps.stream().noneMatch(g -> transaction > g.after && transaction <= g.upTo)) {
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
