package io.byssus.changes.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Throwables;
import io.byssus.changes.differential.ComparedCapture.StoppedException;
import io.byssus.changes.source.Servers;
import io.byssus.mariadb.DatabaseServer;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs random DDL and DML while capture follows, is stopped and catches up, and compares the topics
 * with {@link ServerText} after each round.
 *
 * <p>Each seed has its own databases, and many seeds share one capture. {@code -Dseed=N} replays
 * one and prints its statements; {@code -Dseed=N -Druns=M} replays M seeds from N on together.
 */
@Tag("integration")
@Tag("random")
class CaptureDifferentialTest {
  private static final int SEEDS_PER_CAPTURE = Integer.getInteger("together", 50);

  private final Findings findings = new Findings();
  private final Map<String, Workload> workloads = new LinkedHashMap<>();
  private final List<RandomTypes.Collation> collations = new ArrayList<>();
  private DatabaseServer server;
  private boolean mysql;

  @Test
  void mirrorsEqualMariaDb() throws Exception {
    run("MariaDB", Servers.mariadb());
  }

  @Test
  void mirrorsEqualMySql() throws Exception {
    run("MySQL", Servers.mysql());
  }

  private void run(String name, DatabaseServer server) throws Exception {
    this.server = server;
    readCollations();
    List<Seed> seeds = new ArrayList<>();
    // Consecutive seeds, also in a replay of several.
    RandomRuns.of("CaptureDifferentialTest", 3, 500)
        .run(
            seed ->
                seeds.add(seeds.isEmpty() ? seed : new Seed(seeds.get(0).value() + seeds.size())));
    long began = System.nanoTime();
    for (int i = 0; i < seeds.size(); i += SEEDS_PER_CAPTURE) {
      run(seeds.subList(i, Math.min(seeds.size(), i + SEEDS_PER_CAPTURE)));
      closeWorkloads();
      System.out.printf(
          "%s: %d seeds in %d s, %s%n",
          name,
          Math.min(seeds.size(), i + SEEDS_PER_CAPTURE),
          Duration.ofNanos(System.nanoTime() - began).toSeconds(),
          findings.counts());
    }
    assertEquals("", findings.report());
    assertTrue(findings.rows() > 0, "no row was compared");
  }

  private void readCollations() throws SQLException {
    try (Connection connection = server.connect();
        Statement statement = connection.createStatement()) {
      mysql = !connection.getMetaData().getDatabaseProductVersion().contains("MariaDB");
      String query =
          "SELECT %scollation_name, character_set_name FROM".formatted(mysql ? "" : "full_")
              + " information_schema.collation_character_set_applicability"
              // Unlike its character set, it prints control characters as '?'; see capture.md.
              + " WHERE collation_name <> 'latin2_czech_cs' ORDER BY 2, 1";
      try (ResultSet rows = statement.executeQuery(query)) {
        while (rows.next()) {
          collations.add(new RandomTypes.Collation(rows.getString(1), rows.getString(2)));
        }
      }
    }
  }

  private void run(List<Seed> seeds) throws Exception {
    for (Seed seed : seeds) {
      workloads.put(
          Workload.database(seed), new Workload(seed, server.connect(), mysql, collations));
    }
    ComparedCapture.Listener listener =
        (table, kind, detail) ->
            findings.add(
                kind,
                table.table() + ": " + detail + "; " + workloads.get(table.database()).describe());
    try (var capture =
        new ComparedCapture(server, List.copyOf(workloads.keySet()), findings, listener)) {
      rounds(capture, seeds.get(0).part(0).random());
    } catch (StoppedException e) {
      String replay =
          seeds.size() == 1
              ? workloads.values().iterator().next().describe()
              : "-Dseed=" + seeds.get(0).value() + " -Druns=" + seeds.size();
      String cause = e.getMessage() + "; " + Throwables.getRootCause(e);
      String kind = cause.replaceAll("(?s)'.*'|`.*`|\\d+", "_");
      findings.add(
          "capture stopped: " + Findings.shortened(kind, 160),
          Findings.shortened(cause, 600) + "; " + replay);
      if (seeds.size() > 1 || Session.IS_REPLAY) {
        e.printStackTrace(System.out);
      }
    }
  }

  private void closeWorkloads() throws SQLException {
    for (Workload workload : workloads.values()) {
      workload.endRound(findings);
      workload.close();
    }
    workloads.clear();
  }

  /**
   * A schema change can cause a new snapshot of the table, which would hide wrong values from the
   * binlog. Rounds that change only rows therefore come before and after.
   */
  private void rounds(ComparedCapture capture, RandomGenerator random) throws Exception {
    each(Workload::create);
    compare(capture);

    capture.follow(() -> each(Workload::changeRows));
    compare(capture);

    capture.follow(() -> each(Workload::changeSchema));
    compare(capture);

    capture.stop();
    each(Workload::changeRows);
    each(Workload::changeSchema);
    capture.stopAfter(random.nextInt(1, 30 * workloads.size()));
    compare(capture);

    capture.follow(() -> each(Workload::migrate));
    compare(capture);

    capture.stop();
    each(Workload::migrate);
    capture.stopAfter(random.nextInt(1, 10 * workloads.size()));
    compare(capture);

    capture.stop();
    each(Workload::changeRows);
    each(Workload::prepareTransaction);
    capture.stopAfter(random.nextInt(1, 20 * workloads.size()));
    compare(capture);

    capture.stop();
    capture.follow(() -> each(Workload::changeRows));
    compare(capture);
    for (String database : workloads.keySet()) {
      capture.verify(database);
    }
  }

  private interface Step {
    void run(Workload workload) throws SQLException;
  }

  private Void each(Step step) throws SQLException {
    for (Workload workload : workloads.values()) {
      try {
        step.run(workload);
      } catch (SQLException e) {
        throw new SQLException(e.getMessage() + "; " + workload.describe(), e);
      }
    }
    return null;
  }

  private void compare(ComparedCapture capture) throws Exception {
    capture.catchUp();
    for (Map.Entry<String, Workload> workload : workloads.entrySet()) {
      try {
        capture.compare(workload.getKey());
      } catch (SQLException e) {
        throw new SQLException(e.getMessage() + "; " + workload.getValue().describe(), e);
      }
      workload.getValue().endRound(findings);
    }
  }
}
