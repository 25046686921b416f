package io.byssus.changes.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.changes.dynamodb.DynamoDbCapture;
import io.byssus.changes.source.Capture;
import io.byssus.changes.source.Servers;
import io.byssus.changes.source.TableRows;
import io.byssus.engine.verify.Differences;
import io.byssus.engine.verify.Mirror;
import io.byssus.engine.verify.TableComparison;
import io.byssus.engine.verify.TopicWindow;
import io.byssus.keys.TableName;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.ChangeTopics;
import io.byssus.testkit.dynamodb.FakeDynamoDb;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class DynamoDbComparisonTest {
  private static final String NAME = "dynamo-compared";
  private static final int ROWS = 1_500;
  private static final TableName TABLE = new TableName("dynamodb", "items");

  private final KafkaClients kafka = new KafkaClients(Servers.kafka().bootstrapServers());
  private final ChangeTopics topics = ChangeTopics.of("test", NAME, 1);

  @Test
  void verificationFindsAndRepairsOnlyWhatTheStreamMissed() throws Exception {
    try (FakeDynamoDb server = FakeDynamoDb.start()) {
      server.behave(new FakeDynamoDb.Behavior(Duration.ofMillis(200), 70, 2, Duration.ZERO, 2));
      server.createTable("items", "id:N", "part:B");
      for (int id = 0; id < ROWS; id++) {
        server.put("items", item(id, 0));
      }
      ChangeSourceSpec spec = DynamoDbCapture.spec(server, "dynamodb.items");
      try (Capture capture = DynamoDbCapture.capture(NAME, spec)) {
        capture.until(Capture.Written::isEnd);
        var stop = new AtomicBoolean();
        var background =
            new FutureTask<Void>(
                () -> {
                  for (int n = 1; !stop.get(); n++) {
                    server.put("items", item(10 + n % (ROWS - 10), n));
                    capture.poll();
                  }
                  return null;
                });
        new Thread(background, "capture").start();
        try (var mirror = new FollowedTable(kafka.bootstrapServers(), topics.topic(TABLE), NAME)) {
          verify(server, spec, mirror);
        } finally {
          stop.set(true);
          background.get();
        }
      }
    }
  }

  private void verify(FakeDynamoDb server, ChangeSourceSpec spec, Mirror mirror) throws Exception {
    Differences clean = compare(spec, mirror, false);
    assertEquals(0, clean.count(), clean.lines()::toString);
    assertEquals(ROWS, clean.compared());

    server.writeUnlogged("items", item(1, 0), null);
    server.writeUnlogged("items", item(2, 0), item(2, -1));
    server.writeUnlogged("items", item(ROWS, 0), item(ROWS, 0));
    assertEquals(
        List.of(
            "dynamodb.items: 3 differ from the database",
            "  only in the table: 1500/ff00",
            "  only in the mirror: 1/ff00",
            "  different: 2/ff00"),
        compare(spec, mirror, false).lines());
    assertEquals(0, compare(spec, mirror, true).left());
    assertEquals(0, compare(spec, mirror, false).count());
  }

  private static String item(int id, int value) {
    return """
    {"id": {"N": "%d"}, "part": {"B": "/wA="}, "v": {"N": "%d.50"},
     "secret": {"S": "s"}, "photo": {"B": "AA=="}}\
    """
        .formatted(id, value);
  }

  private Differences compare(ChangeSourceSpec spec, Mirror mirror, boolean repair)
      throws Exception {
    try (var rows = TableRows.of("test", NAME, spec, DynamoDbCapture.SECRETS::get, kafka);
        var window = new TopicWindow(kafka, topics, TABLE, NAME, waits -> {})) {
      var repairer =
          Optional.of(TableComparison.bySnapshots(kafka, topics, TABLE)).filter(r -> repair);
      return new TableComparison(TABLE, rows, mirror, window, repairer, progress -> {})
          .run()
          .orElseThrow();
    }
  }
}
