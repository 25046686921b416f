package io.byssus.systemtests.harm;

import io.byssus.client.ByssusClient;
import io.byssus.systemtests.harm.Migrations.Migration;
import io.byssus.testkit.Seed;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * One seed on one database: three deployments under the application's load. The first runs during
 * the first snapshot, the second during the snapshot that widening the columns causes, and the
 * third while capture runs freely.
 */
final class HarmRun {
  /** More than one poll of a snapshot returns. */
  static final int ROWS = Integer.getInteger("rows", 5_000);

  /**
   * The outcome of a run.
   *
   * @param rowsReadAgain the rows that snapshots have read beyond the table's initial size
   */
  record Result(List<String> findings, Duration longestWait, long rowsReadAgain) {}

  private final Database database;
  private final Seed seed;
  private final RandomGenerator random;
  private final Migrations migrations;
  private final List<Migration> duringFirstSnapshot;
  private final Migration widening;
  private final List<Migration> duringLaterSnapshot;
  private final List<Migration> afterwards;

  HarmRun(Database database, Seed seed) {
    this.database = database;
    this.seed = seed;
    random = seed.random();
    migrations = new Migrations(database, random, ROWS);
    duringFirstSnapshot =
        random.nextBoolean() ? deployment(List.of(migrations::addIndex)) : List.of();
    widening = migrations.widen();
    duringLaterSnapshot = deployment(List.of(migrations::addIndex));
    afterwards = deployment(List.of(migrations::rebuild, migrations::moveHiddenColumns));
    afterwards.add(migrations.createTable());
  }

  /** The required migrations and one or two others, in random order. */
  private List<Migration> deployment(List<Supplier<Migration>> required) {
    List<Supplier<Migration>> kinds = new ArrayList<>(required);
    kinds.addAll(Collections.nCopies(random.nextInt(1, 3), migrations::any));
    Collections.shuffle(kinds, new Random(random.nextLong()));
    List<Migration> deployment = new ArrayList<>();
    kinds.forEach(kind -> deployment.add(kind.get()));
    return deployment;
  }

  private List<Migration> all() {
    List<Migration> all = new ArrayList<>(duringFirstSnapshot);
    all.add(widening);
    all.addAll(duringLaterSnapshot);
    all.addAll(afterwards);
    return all;
  }

  /**
   * Runs the migrations with capture, and also without it if a statement has failed.
   *
   * @param name a name for the definitions that is not part of any other run's name
   * @throws SQLException if a statement also fails without capture, which is a bug in this test
   */
  Result run(ByssusClient client, String kafka, String name) throws Exception {
    List<String> findings = new ArrayList<>();
    boolean failed = false;
    Result result;
    try (var consumer = new SlowConsumer(name);
        var statements = new Statements(database, consumer::release);
        var application = new Application(database, statements, seed.part(0).random(), ROWS);
        Connection session = database.connect()) {
      if (!duringFirstSnapshot.isEmpty()) {
        consumer.arm();
      }
      try (var pipeline = new Pipeline(client, name, database)) {
        try {
          deploy(session, statements, consumer, pipeline);
          application.finish();
          findings.addAll(pipeline.differences(session, comparedTables()));
        } catch (SQLException | ExecutionException e) {
          failed = true;
          findings.add("a statement failed: " + e.getMessage());
        } catch (ConditionTimeoutException e) {
          findings.add(e.getMessage());
        } finally {
          consumer.release();
        }
        Pipeline.TopicContents topics = pipeline.readTopics(kafka);
        topics.leaks().forEach((topic, leak) -> findings.add(topic + " shows a secret: " + leak));
        statements.harmed().forEach(failure -> findings.add("capture blocked " + failure));
        if (!findings.isEmpty()) {
          findings.add("the migrations were " + all().stream().map(Migration::name).toList());
          findings.add("describe shows " + pipeline.problems());
        }
        failed |= !statements.harmed().isEmpty();
        result =
            new Result(
                findings, statements.longestWait(), Math.max(0, topics.snapshotRows() - ROWS));
      }
    }
    if (failed) {
      runWithoutCapture();
    }
    return result;
  }

  private void deploy(
      Connection session, Statements statements, SlowConsumer consumer, Pipeline pipeline)
      throws SQLException, InterruptedException {
    if (!duringFirstSnapshot.isEmpty()) {
      await("the first snapshot", () -> !consumer.isAboutToStall());
      migrate(session, statements, duringFirstSnapshot);
      consumer.release();
    }
    await("all definitions serve", pipeline::isServing);
    consumer.arm();
    migrate(session, statements, List.of(widening));
    await("the next snapshot", () -> !consumer.isAboutToStall());
    migrate(session, statements, duringLaterSnapshot);
    consumer.release();
    for (Migration migration : afterwards) {
      // The pause decides what capture is doing when the migration starts.
      TimeUnit.MILLISECONDS.sleep(random.nextInt(500));
      migrate(session, statements, List.of(migration));
    }
  }

  /** Capture may withhold a table whose hidden columns have moved. */
  private List<String> comparedTables() {
    return migrations.usersKeepTheirNames()
        ? List.of("notes", "orders", "users")
        : List.of("notes", "orders");
  }

  private void runWithoutCapture() throws Exception {
    try (var statements = new Statements(database, () -> {});
        var application = new Application(database, statements, seed.part(0).random(), ROWS);
        Connection session = database.connect()) {
      migrate(session, statements, all());
      application.finish();
    }
  }

  private static void migrate(Connection session, Statements statements, List<Migration> migrations)
      throws SQLException, InterruptedException {
    for (Migration migration : migrations) {
      for (Step step : migration.steps()) {
        statements.run(session, step);
      }
    }
  }

  private static void await(String what, Callable<Boolean> condition) {
    Awaitility.await(what)
        .atMost(Pipeline.TIMEOUT)
        .pollInterval(Duration.ofMillis(250))
        .until(condition);
  }
}
