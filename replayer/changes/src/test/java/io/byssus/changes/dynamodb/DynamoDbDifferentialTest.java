package io.byssus.changes.dynamodb;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.tables.SnapshotRequest;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import io.byssus.testkit.dynamodb.DynamoDbServer;
import io.byssus.testkit.dynamodb.FakeDynamoDb;
import io.byssus.testkit.dynamodb.MotoServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Captures random tables while tasks restart and streams fail. No row may go back, and the mirrors
 * must finally equal the tables. A seed replays the operations, but not their timing.
 */
@Tag("random")
@Tag("slow")
class DynamoDbDifferentialTest {
  private int changes;
  private int rows;

  @Test
  void mirrorsEqualTheTablesOfTheFake() {
    RandomRuns.of("DynamoDbDifferentialTest", 1, 100)
        .run(
            seed -> {
              try (FakeDynamoDb fake = FakeDynamoDb.start(seed.part(1))) {
                fake.behave(behavior(new Random(seed.part(2).value())));
                fake.omitShards(new Random(seed.part(3).value()).nextInt(3) * 10);
                compare(fake, seed, 200, 80);
              }
            });
    System.out.printf("Compared %d changes and %d final rows%n", changes, rows);
  }

  @Test
  void mirrorsEqualTheTablesOfMoto(@TempDir Path directory) throws Exception {
    try (MotoServer moto = MotoServer.start(directory)) {
      RandomRuns.of("DynamoDbDifferentialTest moto", 1, 3)
          .run(seed -> compare(moto, seed, 500, 300));
    }
    System.out.printf("Compared %d changes and %d final rows%n", changes, rows);
  }

  /** Some servers hide records for longer, and behind more empty pages, than capture expects. */
  private static FakeDynamoDb.Behavior behavior(Random random) {
    return new FakeDynamoDb.Behavior(
        Duration.ofMillis(50 + random.nextInt(500)),
        2 + random.nextInt(10),
        random.nextInt(3) * 6,
        Duration.ofSeconds(random.nextInt(3) * 8L),
        random.nextInt(3) * 4);
  }

  /** About four of {@code rarity} steps disturb the capture. */
  private void compare(DynamoDbServer server, Seed seed, int steps, int rarity) throws Exception {
    var random = new Random(seed.part(0).value());
    Map<String, RandomTable> tables = new HashMap<>();
    List<String> names = List.of("a" + seed.value(), "b." + seed.value());
    for (String name : names) {
      tables.put(name, new RandomTable(server, name, random));
      tables.get(name).create();
      for (int n = random.nextInt(30); n > 0; n--) {
        tables.get(name).write();
      }
    }
    var spec = DynamoDbCapture.spec(server, "dynamodb." + names.get(0), "*.b*" + seed.value());
    try (var capture = new DynamoDbCapture(spec)) {
      capture.observer = (table, key, row) -> tables.get(table).see(key, row);
      for (int step = 0; step < steps; step++) {
        RandomTable table = tables.get(names.get(random.nextInt(2)));
        for (int n = random.nextInt(3); n > 0; n--) {
          table.write();
        }
        capture.poll();
        disturb(random.nextInt(rarity * 4), server, table, capture, random);
        if (server instanceof FakeDynamoDb fake && random.nextInt(40) == 0) {
          if (random.nextInt(3) == 0) {
            fake.split(table.name);
          } else {
            fake.rollOver(table.name);
          }
        }
      }
      for (RandomTable table : tables.values()) {
        capture.untilAsserted(() -> assertEquals(table.rows(), capture.mirror(table.name)));
        assertEquals(server.scan(table.name).size(), table.rows().size());
        rows += table.rows().size();
      }
      changes += capture.changes.size();
    }
  }

  private static void disturb(
      int choice, DynamoDbServer server, RandomTable table, DynamoDbCapture capture, Random random)
      throws Exception {
    var name = Optional.of(DynamoDbSettings.table(table.name));
    switch (choice) {
      case 0, 1, 2, 3, 4, 5 -> capture.capture.stopTask();
      case 6, 7 -> capture.capture.request(new SnapshotRequest(name, List.of()));
      case 8, 9 ->
          capture.capture.request(new SnapshotRequest(name, List.of(table.partitionKey())));
      case 10 -> capture.capture.request(new SnapshotRequest(Optional.empty(), List.of()));
      case 11 -> {
        // Moto 5.2 fails writes to a table whose stream is disabled, and cannot enable it again.
        if (server instanceof FakeDynamoDb) {
          server.disableStream(table.name);
          table.write();
          interlude(capture, random);
          server.enableStream(
              table.name, random.nextBoolean() ? "NEW_IMAGE" : "NEW_AND_OLD_IMAGES");
        }
      }
      case 12 -> {
        table.drop();
        interlude(capture, random);
        table.create();
      }
      case 13, 14 -> {
        if (server instanceof FakeDynamoDb fake) {
          table.write();
          fake.advance(choice == 13 ? Duration.ofMinutes(16) : Duration.ofHours(25));
        }
      }
      default -> {}
    }
  }

  /** Capture may or may not observe the state between two operations. */
  private static void interlude(DynamoDbCapture capture, Random random) throws Exception {
    if (random.nextInt(3) == 0) {
      capture.capture.stopTask();
    }
    for (int n = random.nextInt(2) * 40; n > 0; n--) {
      capture.poll();
    }
  }
}
