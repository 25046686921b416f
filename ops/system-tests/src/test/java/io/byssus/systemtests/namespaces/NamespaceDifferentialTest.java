package io.byssus.systemtests.namespaces;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.NamespaceChanges;
import io.byssus.client.ReadOptions;
import io.byssus.client.RefusedException;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.StoredRecord;
import io.byssus.client.admin.ConflictRule;
import io.byssus.client.admin.NamespaceSettings;
import io.byssus.cluster.LocalCluster;
import io.byssus.cluster.LocalClusterConfig;
import io.byssus.cluster.NodeRole;
import io.byssus.keys.TableName;
import io.byssus.model.ErrorCode;
import io.byssus.model.Position;
import io.byssus.systemtests.namespaces.TopicRows.Put;
import io.byssus.systemtests.namespaces.TopicRows.State;
import io.byssus.tables.SnapshotRequest;
import io.byssus.tables.namespace.NamespaceOrigin;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Captures a namespace during random writes, task crashes, snapshots and gaps. After each round the
 * topic must rebuild exactly the records of a scan. Without a gap, its puts must also be exactly
 * those that the writer saw take effect, in their order.
 */
@Tag("slow")
@Tag("random")
@ResourceLock("change source of SteppedTask")
final class NamespaceDifferentialTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int STEPS = 12;

  /** What happens in a round, besides writes and crashes. */
  private enum Event {
    NOTHING(false),
    TABLE_SNAPSHOT(false),
    REPAIR(false),
    FULL_SNAPSHOT(false),
    TRIMMED(true),
    RETENTION_OFF(true),
    RECREATED(true);

    final boolean skipsChanges;

    Event(boolean skipsChanges) {
      this.skipsChanges = skipsChanges;
    }
  }

  @TempDir private static Path folder;
  @AutoClose private static LocalCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster =
        LocalCluster.start(new LocalClusterConfig(folder, OptionalInt.of(1), OptionalInt.of(2), 0));
  }

  @Test
  void theTopicRebuildsTheRecordsOfItsNamespace() {
    try (ByssusClient client =
        ByssusClient.builder()
            .endpoints(cluster.endpoint())
            .readDeadline(TIMEOUT)
            .writeDeadline(TIMEOUT)
            .adminDeadline(TIMEOUT)
            .build()) {
      int runs =
          RandomRuns.of("NamespaceDifferentialTest", 3, 10)
              .run(
                  seed -> {
                    try (var run = new Run(client, seed)) {
                      run.run();
                    }
                  });
      assertTrue(runs > 0);
    }
  }

  private static final class Run implements AutoCloseable {
    final ByssusClient client;
    final RandomGenerator random;
    final NamespaceSettings settings;
    final NamespaceSettings retained;
    final NamespaceOrigin origin;
    final Namespace namespace;
    final TopicRows topic = new TopicRows();
    final SteppedTask task;
    final RandomRecordWrites writes;
    int watermarks;
    long compared;

    Run(ByssusClient client, Seed seed) {
      this.client = client;
      random = seed.random();
      boolean versioned = seed.value() % 2 == 0;
      origin = new NamespaceOrigin("n" + seed.value());
      settings =
          NamespaceSettings.of(origin.name())
              .withConflictRule(versioned ? ConflictRule.VERSION : ConflictRule.LOG_ORDER);
      retained = settings.withChangeRetention(Duration.ofHours(1));
      namespace = client.namespace(origin.name());
      writes = new RandomRecordWrites(namespace, versioned, seed.part(1).random());
      task = new SteppedTask(cluster.addresses(NodeRole.KAFKA).get(0), client, origin, topic);
    }

    void run() throws Exception {
      client.admin().createNamespace(settings);
      writes.start(300);
      writes.finish();
      client.admin().updateNamespace(retained);
      writeAndCrash();
      compare("the first snapshot", true);
      Event[] events = Event.values();
      int first = random.nextInt(events.length);
      for (int i = 0; i < events.length; i++) {
        Event event = events[(first + i) % events.length];
        task.failures().clear();
        cause(event);
        writeAndCrash();
        compare(event.name(), event.skipsChanges);
      }
      System.out.printf(
          "%s %s: %d changes (%d expirations), %d snapshot rows, %d records compared%n",
          origin.name(),
          settings.conflictRule(),
          topic.changes,
          topic.expired,
          topic.copied,
          compared);
      assertTrue(topic.expired > 0, "no record expired");
    }

    void cause(Event event) throws Exception {
      switch (event) {
        case NOTHING -> {}
        case TABLE_SNAPSHOT -> task.request(new SnapshotRequest(table(), List.of()));
        case FULL_SNAPSHOT -> task.request(new SnapshotRequest(Optional.empty(), List.of()));
        case REPAIR -> {
          String any = "k" + random.nextInt(RandomRecordWrites.PARTITION_KEYS);
          List<String> keys = List.of(any, "k1", "\0", "k\0", "base64:/wA=", "absent", "base64:!");
          keys.forEach(topic::lose);
          task.request(new SnapshotRequest(table(), keys));
        }
        case TRIMMED -> fallBehindTheRetention();
        case RETENTION_OFF -> {
          client.admin().updateNamespace(settings);
          stepUntil("the refusal", () -> failed("--change-retention"));
          writes.start(200);
          writes.finish();
          client.admin().updateNamespace(retained);
        }
        case RECREATED -> {
          client.admin().deleteNamespace(origin.name());
          stepUntil("the refusal", () -> failed("namespaces undelete"));
          topic.forgetPositions();
          client.admin().createNamespace(retained);
        }
      }
    }

    /** The task is paused or stopped until the shard has trimmed changes that it has not read. */
    void fallBehindTheRetention() {
      if (random.nextBoolean()) {
        task.stop();
      }
      client.admin().updateNamespace(settings.withChangeRetention(Duration.ofSeconds(1)));
      writes.start(100);
      writes.finish();
      NamespaceChanges changes = namespace.changes();
      Position unread = changes.position(0);
      Awaitility.await("trimmed changes")
          .atMost(TIMEOUT)
          .untilAsserted(
              () -> {
                writes.start(20);
                writes.finish();
                assertEquals(
                    ErrorCode.CHANGES_LOST,
                    assertThrows(
                            RefusedException.class, () -> changes.read(0, unread, Duration.ZERO))
                        .code());
              });
      client.admin().updateNamespace(retained);
    }

    Optional<TableName> table() {
      return Optional.of(new TableName(NamespaceOrigin.DATABASE, origin.name()));
    }

    boolean failed(String text) {
      return task.failures().stream().anyMatch(message -> message.contains(text));
    }

    void writeAndCrash() throws Exception {
      for (int i = 0; i < STEPS; i++) {
        writes.start(random.nextInt(80));
        if (random.nextInt(8) == 0) {
          task.crash();
        } else {
          task.step();
        }
      }
    }

    void compare(String round, boolean skipsChanges) throws Exception {
      List<Put> written = writes.finish();
      Awaitility.await("expiry")
          .atMost(TIMEOUT)
          .until(() -> scan().values().stream().allMatch(state -> state.expires().isEmpty()));
      String watermark = "w" + ++watermarks;
      task.request(new SnapshotRequest(table(), List.of(), watermark));
      stepUntil("the watermark after " + round, () -> topic.hasWatermark(watermark));
      Map<Key, State> expected = scan();
      Map<Key, State> found = topic.records();
      var keys = new TreeSet<>(expected.keySet());
      keys.addAll(found.keySet());
      keys.forEach(key -> assertEquals(expected.get(key), found.get(key), round + ": " + key));
      compared += keys.size();
      List<Put> puts = topic.takePuts();
      if (!skipsChanges) {
        assertEquals(List.of(), task.failures(), round);
        assertEquals(byKey(written), byKey(puts), round);
      }
    }

    static Map<Key, List<Put>> byKey(List<Put> puts) {
      return puts.stream().collect(Collectors.groupingBy(Put::key));
    }

    void stepUntil(String what, Callable<Boolean> condition) throws Exception {
      long deadline = System.nanoTime() + TIMEOUT.toNanos();
      while (!condition.call()) {
        assertTrue(
            System.nanoTime() - deadline < 0, () -> what + " is missing: " + task.failures());
        task.step();
      }
    }

    Map<Key, State> scan() {
      Map<Key, State> records = new TreeMap<>();
      ReadOptions latest = ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);
      try (ScanAllCursor all = namespace.scanAll(ScanAll.defaults(), latest)) {
        for (StoredRecord record : all) {
          records.put(record.key(), State.of(record.value(), record.version(), record.expires()));
        }
      }
      return records;
    }

    @Override
    public void close() {
      task.close();
    }
  }
}
