package io.byssus.systemtests.harm;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Statements that are retried together after a lock timeout.
 *
 * @param undo the statements that restore the state before a failed attempt
 */
record Step(String text, Action action, List<String> undo) {
  /** One attempt. */
  @FunctionalInterface
  interface Action {
    void run(Connection session) throws SQLException, InterruptedException;
  }

  /** A single statement. */
  static Step of(String sql) {
    return new Step(sql, session -> Database.execute(session, sql), List.of());
  }

  /** Statements that each commit, and are retried, on their own. */
  static List<Step> each(List<String> statements) {
    return statements.stream().map(Step::of).toList();
  }

  /** Statements in one transaction. */
  static Step transaction(List<String> statements) {
    List<String> all = new ArrayList<>(statements);
    all.add(0, "BEGIN");
    all.add("COMMIT");
    return new Step(
        String.join("; ", all),
        session -> Database.execute(session, all.toArray(String[]::new)),
        List.of("ROLLBACK"));
  }
}
