package io.byssus.changes.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.changes.source.Capture;
import io.byssus.changes.source.Servers;
import io.byssus.changes.source.TableRows;
import io.byssus.engine.verify.Differences;
import io.byssus.engine.verify.TableComparison;
import io.byssus.engine.verify.TopicWindow;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.SnapshotRequest;
import io.byssus.testkit.Background;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares a table of a real MariaDB with a copy that follows its topic. */
@Tag("slow")
class TableComparisonTest {
  private static final int ROWS = 3_000;
  private static final TableName TABLE = new TableName("compared", "t");

  private final EmbeddedMariaDb database = Servers.mariadb();
  private final KafkaClients kafka = new KafkaClients(Servers.kafka().bootstrapServers());
  private final ChangeTopics topics = ChangeTopics.of("test", "compared", 1);
  private final Capture capture =
      Capture.of("compared", Capture.spec(database.port(), "compared.t"));
  private volatile boolean stop;
  private volatile boolean restart;
  private CompletableFuture<Void> captures = CompletableFuture.completedFuture(null);
  private CompletableFuture<Void> writes = CompletableFuture.completedFuture(null);

  @AfterEach
  void stop() {
    stop = true;
    writes.join();
    captures.join();
    capture.close();
  }

  @Test
  void onlyWhatDiffersIsFoundWhateverHappensMeanwhile() throws Exception {
    database.execute(
        "CREATE DATABASE compared",
        "CREATE TABLE compared.t(id INT PRIMARY KEY, v INT)",
        "INSERT INTO compared.t SELECT seq, 0 FROM compared.seq_1_to_" + ROWS);
    capture.until(Capture.Written::isEnd);
    captures = Background.run(this::capture);
    writes = Background.run(this::write);
    String group = "compared";
    try (FollowedTable mirror =
        new FollowedTable(kafka.bootstrapServers(), topics.topic(TABLE), group)) {
      assertClean("while rows change", compare(mirror, group, false));
      restart = true;
      assertClean("across the death of the task", compare(mirror, group, false));
      capture.request(new SnapshotRequest(Optional.of(TABLE), List.of()));
      assertClean("during a snapshot", compare(mirror, group, false));
      database.execute("ALTER TABLE compared.t ADD COLUMN w INT DEFAULT 7");
      assertClean("after new columns", compare(mirror, group, false));
      database.execute("TRUNCATE compared.t");
      // The writer may not have added a row yet, so this comparison can be empty.
      Differences emptied = compare(mirror, group, false);
      assertEquals(0, emptied.count(), "after the table was emptied: " + emptied.lines());

      database.execute(
          "INSERT INTO compared.t VALUES (" + (ROWS + 1) + ", 1, 1), (" + (ROWS + 2) + ", 1, 1)");
      assertClean("after inserts", compare(mirror, group, false));
      database.execute(
          "SET sql_log_bin = 0",
          "DELETE FROM compared.t WHERE id = " + (ROWS + 1),
          "UPDATE compared.t SET v = 2 WHERE id = " + (ROWS + 2),
          "INSERT INTO compared.t VALUES (" + (ROWS + 3) + ", 1, 1)");
      List<String> found =
          List.of(
              "compared.t: 3 differ from the database",
              "  only in the table: 3003",
              "  only in the mirror: 3001",
              "  different: 3002");
      assertEquals(found, compare(mirror, group, false).lines());
      Differences repaired = compare(mirror, group, true);
      assertEquals(0, repaired.left(), repaired.lines().toString());
      assertEquals(3, repaired.count());
      assertClean("after the repair", compare(mirror, group, false));
      mirror.damage(RowKey.of(List.of("" + (ROWS + 3))));
      assertEquals("  different: 3003", compare(mirror, group, true).lines().get(1));
      assertClean("after another repair", compare(mirror, group, false));

      stop = true;
      writes.join();
      captures.join();
      mirror.damage(RowKey.of(List.of("" + (ROWS + 3))));
      assertEquals(
          Optional.empty(),
          compare(mirror, group, false, waits -> database.execute("DROP TABLE compared.t")),
          "the table is dropped while its source is away");
    }
  }

  private static void assertClean(String when, Differences differences) {
    assertEquals(0, differences.count(), when + ": " + differences.lines());
    assertTrue(differences.compared() > 0, when);
  }

  private Differences compare(FollowedTable mirror, String group, boolean repair) throws Exception {
    return compare(mirror, group, repair, waits -> {}).orElseThrow();
  }

  private Optional<Differences> compare(
      FollowedTable mirror, String group, boolean repair, Consumer<String> waits) throws Exception {
    try (TableRows rows =
            TableRows.of(
                "test",
                "compared",
                Capture.spec(database.port(), "compared.t"),
                file -> EmbeddedMariaDb.CAPTURE_PASSWORD,
                kafka);
        TopicWindow window = new TopicWindow(kafka, topics, TABLE, group, waits)) {
      return new TableComparison(
              TABLE,
              rows,
              mirror,
              window,
              repair
                  ? Optional.of(TableComparison.bySnapshots(kafka, topics, TABLE))
                  : Optional.empty(),
              progress -> {})
          .run();
    }
  }

  private void capture() {
    try {
      while (!stop) {
        capture.poll();
        if (restart) {
          restart = false;
          capture.stopTask();
        }
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Changes rows without end, some hundred a second. */
  private void write() {
    var random = new Random(1);
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement()) {
      for (int v = 1; !stop; v++) {
        int id = 1 + random.nextInt(ROWS);
        statement.execute(
            v % 3 == 0
                ? "DELETE FROM compared.t WHERE id = " + id
                : "INSERT INTO compared.t(id, v) VALUES (%d, %d) ON DUPLICATE KEY UPDATE v = %d"
                    .formatted(id, v, v));
        TimeUnit.MILLISECONDS.sleep(3);
      }
    } catch (SQLException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
