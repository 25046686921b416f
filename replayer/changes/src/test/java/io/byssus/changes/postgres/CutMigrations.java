package io.byssus.changes.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.changes.source.SentProbe;
import io.byssus.databases.PostgresProcess;
import io.byssus.model.ResultConditions;
import io.byssus.proto.kv.v1.ResultCondition.Code;
import java.util.List;
import java.util.Map;

/** Migrations of the table cuts.b that interrupt its capture, with the cuts that must follow. */
final class CutMigrations {
  private CutMigrations() {}

  /** No cut has b while b has no key or does not exist, and its topic keeps the row. */
  static void dropKey(PostgresProcess server, Mirrors mirrors, CutSums sums) throws Exception {
    String drop = "ALTER TABLE cuts.b DROP id";
    server.execute(drop);
    sums.awaitHold();
    mirrors.capture.stopTask();
    sums.awaitHold();
    mirrors.capture.stopTask();
    server.execute(
        "ALTER TABLE cuts.b ADD id serial PRIMARY KEY; UPDATE cuts.a SET n = 1; UPDATE cuts.b SET n"
            + " = -1");
    sums.await(1);
    server.execute(drop);
    sums.awaitHold();
    server.execute("DROP TABLE cuts.b; UPDATE cuts.a SET n = 0");
    mirrors.untilEquals(List.of(), mirrors::failing);
    sums.awaitHold();
    assertEquals(1, sums.first);
    assertEquals(1, mirrors.kept("cuts.b").size());
  }

  /** Replaces the table b in one transaction, and after capture has found it to be absent. */
  static void replaceTable(PostgresProcess server, Mirrors mirrors, CutSums sums) throws Exception {
    String create = "CREATE TABLE %s (id int PRIMARY KEY, n int); INSERT INTO %<s VALUES (3, -%d)";
    String rename = "ALTER TABLE new RENAME TO b";
    List<Map.Entry<String, Integer>> steps =
        List.of(
            Map.entry(create.formatted("new", 7) + "; ALTER TABLE b RENAME TO old; " + rename, 7),
            Map.entry(create.formatted("new", 8) + "; DROP TABLE b", 0),
            Map.entry(rename, 8),
            Map.entry("ALTER TABLE b RENAME TO older", 0),
            Map.entry(create.formatted("b", 9), 9));
    for (Map.Entry<String, Integer> step : steps) {
      server.execute(
          "SET search_path = cuts; %s; UPDATE a SET n = %d"
              .formatted(step.getKey(), step.getValue()));
      var probe = new SentProbe(mirrors.capture, "cuts.b", false);
      if (step.getValue() == 0) {
        mirrors.until(() -> assertTrue(!probe.isComplete() && probe.hold == Code.TABLE_MISSING));
        sums.awaitHold();
      } else {
        mirrors.until(() -> assertTrue(probe.isComplete()));
        assertFalse(ResultConditions.needsOperator(probe.hold), step.getKey());
        sums.await(step.getValue());
      }
      assertEquals(1, mirrors.kept("cuts.b").size(), step.getKey());
    }
  }
}
