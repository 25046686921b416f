package io.byssus.systemtests.restore;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.OperationOptions;
import io.byssus.client.ReadOptions;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.StoredRecord;
import io.byssus.client.StreamedWriter;
import io.byssus.client.VersionQuery;
import io.byssus.client.WriteResult;
import io.byssus.client.admin.ConflictRule;
import io.byssus.client.admin.NamespaceSettings;
import io.byssus.client.operations.OperationDescription;
import io.byssus.client.operations.OperationState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.awaitility.Awaitility;

/** Writes at random to a namespace, and computes in memory what a restore must contain. */
final class NamespaceHistory {
  private static final ReadOptions LINEARIZABLE =
      ReadOptions.defaults()
          .withConsistency(Consistency.LINEARIZABLE)
          .withDeadline(Duration.ofMinutes(1));
  private static final Duration TTL = Duration.ofHours(1);

  /** A short-lived record has expired before any restore of a later time starts to write. */
  private static final int MAX_SHORT_LIFE_MILLIS = 1_000;

  private static final int MAX_VERSION_CHECKS = 200;

  private final ByssusClient client;
  private final NamespaceSettings settings;
  private final RandomGenerator random;
  private final Map<Key, Row> rows = new HashMap<>();

  /**
   * The winning write of a key.
   *
   * @param value null if the record is deleted or short-lived
   * @param expires the earliest possible expiry time in milliseconds; 0: never
   * @param ttl the TTL in milliseconds, if the expiry time depends on the append time; else 0
   */
  private record Row(byte[] value, long version, long expires, long ttl) {}

  /** The live records at a time that lies between two writes. */
  static final class Moment {
    private final NamespaceSettings settings;
    private final Instant time;
    private final Map<Key, Row> live = new TreeMap<>();

    private Moment(NamespaceSettings settings, Instant time, Map<Key, Row> rows) {
      this.settings = settings;
      this.time = time;
      live.putAll(rows);
      live.values().removeIf(row -> row.value == null);
    }

    String namespace() {
      return settings.name();
    }

    Instant time() {
      return time;
    }

    /** Waits for a restore, and compares its result and every record with this moment. */
    void assertRestoredBy(ByssusClient client, OperationDescription restore) {
      OperationDescription ended = client.operations().await(restore.id(), step -> {});
      assertEquals(OperationState.SUCCEEDED, ended.state(), ended::toString);
      Namespace into = client.namespace(ended.arguments().get("into"));
      Map<Key, StoredRecord> found = scan(into);
      assertEquals(live.keySet(), found.keySet(), ended::toString);
      found.forEach((key, record) -> assertRecord(live.get(key), record));
      String count = String.format(Locale.ROOT, "Restored %,d record", live.size());
      // A run that resumes counts only its own records.
      assertTrue(
          ended.result().startsWith(count) || ended.result().contains("an earlier run"),
          ended.result());
      if (settings.maxVersions() > 1) {
        for (Key key : live.keySet().stream().limit(MAX_VERSION_CHECKS).toList()) {
          assertEquals(1, into.versions(key, VersionQuery.all()).versions().size(), key::toString);
        }
      }
    }

    /** Compares a namespace with this moment, once its short-lived records have expired. */
    void assertHeldBy(Namespace namespace) {
      Awaitility.await()
          .atMost(Duration.ofSeconds(30))
          .untilAsserted(() -> assertEquals(live.keySet(), scan(namespace).keySet()));
      scan(namespace).forEach((key, record) -> assertRecord(live.get(key), record));
    }

    private void assertRecord(Row expected, StoredRecord record) {
      assertArrayEquals(expected.value, record.value(), record::toString);
      if (settings.conflictRule() == ConflictRule.VERSION) {
        assertEquals(expected.version, record.version(), record::toString);
      }
      long expires = record.expires().map(Instant::toEpochMilli).orElse(0L);
      long latest = expected.ttl == 0 ? expected.expires : time.toEpochMilli() + expected.ttl;
      assertTrue(
          expected.expires <= expires && expires <= latest,
          () ->
              "%s expires at %d, not in %d..%d"
                  .formatted(record, expires, expected.expires, latest));
    }
  }

  /** Creates the namespace. */
  NamespaceHistory(ByssusClient client, NamespaceSettings settings, RandomGenerator random) {
    this.client = client;
    this.settings = settings;
    this.random = random;
    client.admin().createNamespace(settings);
  }

  static Map<Key, StoredRecord> scan(Namespace namespace) {
    Map<Key, StoredRecord> found = new TreeMap<>();
    try (ScanAllCursor all = namespace.scanAll(ScanAll.defaults(), LINEARIZABLE)) {
      all.forEach(record -> found.put(record.key(), record));
    }
    return found;
  }

  /** Makes random writes to a number of partition keys, and returns the moment after them. */
  Moment write(int writes, int partitionKeys) {
    List<CompletableFuture<WriteResult>> results = new ArrayList<>();
    try (StreamedWriter writer = client.namespace(settings.name()).writer()) {
      for (int i = 0; i < writes; i++) {
        byte[] sortKey = new byte[random.nextInt(3)];
        if (sortKey.length > 0) {
          sortKey[0] = (byte) -random.nextInt(2);
        }
        results.add(write(writer, Key.of("p" + random.nextInt(partitionKeys), sortKey)));
      }
    }
    results.forEach(CompletableFuture::join);
    // Kafka uses the same clock, so every later write gets a later append time.
    long now = System.currentTimeMillis();
    Awaitility.await()
        .pollInterval(Duration.ofMillis(1))
        .until(() -> System.currentTimeMillis() > now);
    return new Moment(settings, Instant.ofEpochMilli(now), rows);
  }

  private CompletableFuture<WriteResult> write(StreamedWriter writer, Key key) {
    boolean versioned = settings.conflictRule() == ConflictRule.VERSION;
    long version = versioned ? random.nextLong() | 1 : 0;
    OperationOptions options =
        versioned ? OperationOptions.defaults().withVersion(version) : OperationOptions.defaults();
    byte[] value = new byte[random.nextInt(500) == 0 ? 100_000 : random.nextInt(40)];
    random.nextBytes(value);
    long now = System.currentTimeMillis();
    Row row = new Row(null, version, 0, 0);
    switch (random.nextInt(7)) {
      case 0 -> value = null;
      case 1 ->
          options = options.withTtl(Duration.ofMillis(random.nextInt(1, MAX_SHORT_LIFE_MILLIS)));
      case 2 -> {
        options = options.withTtl(TTL);
        row = new Row(value, version, now + TTL.toMillis(), TTL.toMillis());
      }
      case 3 -> {
        long expires = now + TTL.toMillis() + random.nextInt(1_000_000);
        options = options.withExpiry(Instant.ofEpochMilli(expires));
        row = new Row(value, version, expires, 0);
      }
      case 4 -> {
        options = options.withoutExpiry();
        row = new Row(value, version, 0, 0);
      }
      default -> {
        long ttl = settings.defaultTtl().map(Duration::toMillis).orElse(0L);
        row = new Row(value, version, ttl == 0 ? 0 : now + ttl, ttl);
      }
    }
    rows.merge(
        key, row, (old, next) -> Long.compareUnsigned(old.version, next.version) > 0 ? old : next);
    return value == null ? writer.delete(key, options) : writer.put(key, value, options);
  }
}
