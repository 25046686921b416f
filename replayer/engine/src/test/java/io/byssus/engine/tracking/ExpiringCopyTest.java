package io.byssus.engine.tracking;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.byssus.keys.TableName;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.TableInput;
import io.byssus.testkit.RandomRuns;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.TestInputTopic;
import org.apache.kafka.streams.TestOutputTopic;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.state.Stores;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("random")
class ExpiringCopyTest {
  private static final int PARTITION_KEYS = 5;
  private static final TrackerPlan PLAN =
      ExpiringCopy.plan("copy", TableInput.captured("shop", new TableName("shop", "t")), "table");

  @TempDir Path folder;

  @Test
  void aCopyThatHonoursOnlyTombstonesEqualsTheTable() {
    RandomRuns.of("expiring copy", 6, 100)
        .run(
            seed -> {
              var settings = new Properties();
              settings.put(StreamsConfig.STATE_DIR_CONFIG, folder.toString());
              var topology =
                  TrackerStep.topology(PLAN, Stores.inMemoryKeyValueStore(TrackerStep.STORE));
              try (var driver = new TopologyTestDriver(topology, settings, Instant.EPOCH)) {
                new Run(driver, new Random(seed.random().nextLong())).run();
              }
            });
  }

  private record Row(int partitionKey, String value, long expiresMs) {}

  private static final class Run {
    private final TopologyTestDriver driver;
    private final Random random;
    private final TestInputTopic<String, String> input;
    private final TestOutputTopic<String, String> output;
    private final Map<String, Row> table = new TreeMap<>();
    private final Map<String, String> copy = new HashMap<>();
    private long offset;
    private long nowMs;

    Run(TopologyTestDriver driver, Random random) {
      this.driver = driver;
      this.random = random;
      input = driver.createInputTopic("table", new StringSerializer(), new StringSerializer());
      output =
          driver.createOutputTopic(
              PLAN.output(), new StringDeserializer(), new StringDeserializer());
    }

    void run() {
      for (int round = 0; round < 6; round++) {
        for (int i = random.nextInt(250); i > 0; i--) {
          change();
        }
        switch (random.nextInt(4)) {
          case 0 -> snapshot(List.of());
          case 1 -> snapshot(List.of(3, random.nextInt(PARTITION_KEYS)));
          case 2 -> {
            table.clear();
            send(text(ControlRecords.truncated()), text(ControlRecords.truncated()));
          }
          default -> advance(random.nextInt(60_000));
        }
      }
      // Each wake-up sweeps at least one page.
      for (int i = 0; i < 30; i++) {
        advance(1_000);
      }
      for (var record : output.readKeyValuesToList()) {
        if (!ControlRecords.isKey(record.key.getBytes(UTF_8))) {
          assertNotEquals(copy.get(record.key), record.value, "repeated: " + record.key);
          copy.compute(record.key, (key, old) -> record.value);
        }
      }
      Map<String, String> expected = new HashMap<>();
      table.values().removeIf(row -> row.expiresMs() <= nowMs);
      table.forEach((key, row) -> expected.put(key, row.value()));
      assertEquals(expected, copy);
    }

    private void change() {
      int partitionKey = random.nextInt(PARTITION_KEYS);
      String key = "{\"a\":%d,\"b\":%d}".formatted(partitionKey, random.nextInt(80));
      if (random.nextInt(5) == 0) {
        table.remove(key);
        send(key, null);
        return;
      }
      long expiresMs = random.nextBoolean() ? 10_000_000 : 1 + random.nextInt(120_000);
      String value =
          "{\"op\":\"u\",\"expires_ms\":%d,\"after\":{\"n\":%d}}"
              .formatted(expiresMs, random.nextInt(2));
      table.put(key, new Row(partitionKey, value, expiresMs));
      send(key, value);
    }

    /** Some rows were deleted without a record; the others are repeated. */
    private void snapshot(List<Integer> scope) {
      long begin = offset;
      Map<String, Row> found = new TreeMap<>(table);
      found.values().removeIf(row -> !scope.isEmpty() && !scope.contains(row.partitionKey()));
      found.forEach(
          (key, row) -> {
            if (random.nextInt(3) == 0) {
              table.remove(key);
            } else {
              send(key, row.value());
            }
          });
      List<String> keys = scope.stream().map(String::valueOf).toList();
      send(
          text(ControlRecords.endOfSnapshotKey(keys)),
          text(ControlRecords.endOfSnapshot(begin, keys)));
    }

    private void advance(long ms) {
      nowMs += ms;
      driver.advanceWallClockTime(Duration.ofMillis(ms));
    }

    private void send(String key, String value) {
      input.pipeInput(key, value, nowMs);
      offset++;
    }

    private static String text(byte[] bytes) {
      return new String(bytes, UTF_8);
    }
  }
}
