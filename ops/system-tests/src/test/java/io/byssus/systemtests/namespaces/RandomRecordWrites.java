package io.byssus.systemtests.namespaces;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.client.Acknowledgement;
import io.byssus.client.Condition;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.WriteBatch;
import io.byssus.client.WriteOptions;
import io.byssus.client.WriteResult;
import io.byssus.systemtests.namespaces.TopicRows.Put;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/** Starts random writes without waiting for them, and reports which puts took effect. */
final class RandomRecordWrites {
  static final int PARTITION_KEYS = 60;
  static final Duration MAX_TTL = Duration.ofMillis(400);

  private static final List<byte[]> UNUSUAL_KEYS =
      List.of(
          new byte[] {0},
          new byte[] {'k', 0},
          new byte[] {(byte) 0xFF, 0},
          "base64:/wA=".getBytes(UTF_8),
          "Zoë \"😀\"".getBytes(UTF_8));

  private final Namespace namespace;
  private final boolean versioned;
  private final RandomGenerator random;
  private final List<CompletableFuture<List<Put>>> started = new ArrayList<>();
  private long version = 100;

  RandomRecordWrites(Namespace namespace, boolean versioned, RandomGenerator random) {
    this.namespace = namespace;
    this.versioned = versioned;
    this.random = random;
  }

  void start(int count) {
    for (int i = 0; i < count; i++) {
      started.add(write(Key.of(partitionKey(), sortKey())));
    }
  }

  /** Waits for all writes, and returns the effective puts since the last call. */
  List<Put> finish() {
    List<Put> puts = started.stream().flatMap(write -> write.join().stream()).toList();
    started.clear();
    return puts;
  }

  private CompletableFuture<List<Put>> write(Key key) {
    WriteOptions options = WriteOptions.defaults().withAcknowledgement(Acknowledgement.APPLIED);
    // Some versions are lower than earlier ones, and lose.
    long given = ++version - random.nextInt(100);
    if (versioned) {
      options = options.withVersion(given);
    } else if (random.nextInt(4) == 0) {
      options =
          options.withCondition(random.nextBoolean() ? Condition.absent() : Condition.present());
    }
    int kind = random.nextInt(10);
    if (kind < 2) {
      return namespace.deleteAsync(key, options).thenApply(result -> List.of());
    }
    if (kind == 2 && !versioned) {
      var batch = WriteBatch.of(key.partitionKey()).increment("n", random.nextInt(-9, 99));
      return namespace
          .writeAsync(
              batch.put("batch", value()).delete("1").build(),
              WriteOptions.defaults().withAcknowledgement(Acknowledgement.APPLIED))
          .thenApply(result -> puts(result, given, sibling(key, "n"), sibling(key, "batch")));
    }
    if (kind == 3) {
      options = options.withTtl(Duration.ofMillis(random.nextLong(1, MAX_TTL.toMillis())));
    }
    return namespace.putAsync(key, value(), options).thenApply(result -> puts(result, given, key));
  }

  private static Key sibling(Key key, String sortKey) {
    return Key.of(key.partitionKey(), sortKey.getBytes(UTF_8));
  }

  private static List<Put> puts(WriteResult result, long given, Key... keys) {
    return result.tookEffect() && result.superseded() == 0
        ? List.of(keys).stream().map(key -> new Put(key, result.version().orElse(given))).toList()
        : List.of();
  }

  private byte[] partitionKey() {
    return random.nextInt(10) == 0
        ? UNUSUAL_KEYS.get(random.nextInt(UNUSUAL_KEYS.size()))
        : ("k" + random.nextInt(PARTITION_KEYS)).getBytes(UTF_8);
  }

  private byte[] sortKey() {
    int n = random.nextInt(6);
    return n == 0 ? new byte[0] : n == 5 ? new byte[] {(byte) 0x80} : ("" + n).getBytes(UTF_8);
  }

  /** Large values make a shard span several chunks. JSON is compact, so that its bytes return. */
  private byte[] value() {
    int n = random.nextInt(1_000_000);
    return switch (random.nextInt(6)) {
      case 0 -> {
        byte[] bytes = new byte[random.nextInt(40)];
        random.nextBytes(bytes);
        yield bytes;
      }
      case 1 -> ("text " + n).getBytes(UTF_8);
      case 2 -> ("{\"_sort_key\": " + n + "}").getBytes(UTF_8);
      case 3 -> ("{\"pad\":\"" + n + "x".repeat(random.nextInt(80_000)) + "\"}").getBytes(UTF_8);
      default ->
          ("{\"n\":9007199254740993" + n + ",\"d\":1." + n + "0,\"l\":[null,{\"é\":true}]}")
              .getBytes(UTF_8);
    };
  }
}
