package io.byssus.changes.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.changes.source.Capture;
import io.byssus.changes.source.Servers;
import io.byssus.changes.source.TableRows;
import io.byssus.engine.verify.Differences;
import io.byssus.engine.verify.TableComparison;
import io.byssus.engine.verify.TopicWindow;
import io.byssus.fakes.PlantedFault;
import io.byssus.keys.TableName;
import io.byssus.runtime.FaultPoint;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.ChangeTopics;
import io.byssus.testkit.Background;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Plants a fault in the decoder that snapshots and the binlog share, for the whole JVM. */
@Tag("integration")
@Isolated
class WrongDecoderTest {
  private static final String NAME = "planted";
  private static final TableName TABLE = new TableName(NAME, "t");

  private final KafkaClients kafka = new KafkaClients(Servers.kafka().bootstrapServers());
  private final ChangeTopics topics = ChangeTopics.of("test", NAME, 1);
  private final ChangeSourceSpec spec = Capture.spec(Servers.mariadb(), TABLE.toString());
  private final Capture capture = Capture.of(NAME, spec);
  private final PlantedFault fault = PlantedFault.inThisJvm(FaultPoint.SMALLINT_ERROR);
  private CompletableFuture<Void> polling = CompletableFuture.completedFuture(null);
  private volatile boolean stopped;

  @AfterEach
  void close() {
    fault.close();
    stopTask();
    capture.close();
  }

  @Test
  void repairNeverConfirmsAWrongValue() throws Exception {
    Servers.mariadb()
        .execute(
            "CREATE DATABASE planted",
            "CREATE TABLE planted.t(id INT PRIMARY KEY, n SMALLINT)",
            "INSERT INTO planted.t VALUES (1, 10), (2, NULL)");
    capture.until(Capture.Written::isEnd);
    Servers.mariadb().execute("INSERT INTO planted.t VALUES (3, 30)");
    capture.until(record -> String.valueOf(record.value()).contains("{\"id\":3,\"n\":31}"));
    startTask();
    try (var mirror = new FollowedTable(kafka.bootstrapServers(), topics.topic(TABLE), NAME)) {
      Differences wrong = repair(mirror);
      assertEquals(2, wrong.left());
      List<String> lines = wrong.lines();
      assertEquals(
          List.of("planted.t: 2 differ from the database", "  different: 1, 3"),
          lines.subList(0, 2));
      assertTrue(lines.get(2).contains("2 rows still differ from the database"), lines.get(2));

      stopTask();
      fault.close();
      startTask();
      Differences corrected = repair(mirror);
      assertEquals(2, corrected.count());
      assertEquals(0, corrected.left());
    }
  }

  private Differences repair(FollowedTable mirror) throws Exception {
    try (TableRows rows = Capture.rows(spec);
        var window = new TopicWindow(kafka, topics, TABLE, NAME, waits -> {})) {
      var repair = Optional.of(TableComparison.bySnapshots(kafka, topics, TABLE));
      return new TableComparison(TABLE, rows, mirror, window, repair, progress -> {})
          .run()
          .orElseThrow();
    }
  }

  private void startTask() {
    stopped = false;
    polling = Background.run(this::poll);
  }

  private void poll() {
    try {
      while (!stopped) {
        capture.poll();
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private void stopTask() {
    stopped = true;
    polling.join();
    capture.stopTask();
  }
}
