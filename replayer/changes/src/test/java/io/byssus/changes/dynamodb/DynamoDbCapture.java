package io.byssus.changes.dynamodb;

import static io.byssus.testkit.dynamodb.DynamoDbServer.JSON;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.byssus.changes.source.Capture;
import io.byssus.changes.source.OptionalColumns;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.SnapshotRequest;
import io.byssus.tables.dynamodb.DynamoDbOrigin;
import io.byssus.tables.origin.AwsSettings;
import io.byssus.testkit.dynamodb.DynamoDbServer;
import io.byssus.testkit.dynamodb.FakeDynamoDb;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.core.ThrowingRunnable;

/** A capture of a DynamoDB server, and the mirrors that its topics amount to. */
public final class DynamoDbCapture implements AutoCloseable {
  static final AwsSettings.KeyFiles KEY = new AwsSettings.KeyFiles("key-id", "key-secret");

  /** Lets the fake's clock run fast, so that snapshots do not take seconds. */
  public static final FakeDynamoDb.Behavior FAST =
      new FakeDynamoDb.Behavior(Duration.ofMillis(200), 1_000, 0, Duration.ZERO, 0);

  /** The content of the secret files. */
  public static final Map<String, String> SECRETS =
      Map.of("key-id", DynamoDbServer.ACCESS_KEY, "key-secret", DynamoDbServer.SECRET_KEY);

  /** Receives each new state of a mirrored row. */
  interface Observer {
    /** The row is null if it was deleted or swept. Emptying a table is not reported. */
    void see(String table, String key, String row);
  }

  private record Row(String columns, int partition, long offset) {}

  private static final AtomicInteger SOURCES = new AtomicInteger();
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  final Capture capture;
  boolean held;
  final List<JsonNode> changes = new ArrayList<>();
  Observer observer = (table, key, row) -> {};
  private final Map<String, Map<String, Row>> mirrors = new HashMap<>();
  private final Map<String, Integer> snapshots = new HashMap<>();
  private int watermarks;

  DynamoDbCapture(ChangeSourceSpec spec) {
    capture = capture("dynamo" + SOURCES.incrementAndGet(), spec);
  }

  /** A capture whose references to secrets are resolved. */
  public static Capture capture(String name, ChangeSourceSpec spec) {
    Capture capture = Capture.of(name, spec);
    SECRETS.forEach(
        (file, content) ->
            capture.config().replaceAll((k, v) -> v.replace("${file:" + file + "}", content)));
    return capture;
  }

  /** A source that masks each attribute {@code secret} and leaves out {@code photo}. */
  public static ChangeSourceSpec spec(DynamoDbServer server, String... tables) {
    return OptionalColumns.of(
        new ChangeSourceSpec(
            new DynamoDbOrigin(
                DynamoDbServer.REGION,
                Optional.of(server.endpoint()),
                Optional.empty(),
                Optional.of(KEY),
                Duration.ofMillis(server instanceof FakeDynamoDb ? 1 : 40)),
            List.of(tables),
            List.of("dynamodb.*.photo"),
            List.of("dynamodb.*.SECRET"),
            2));
  }

  void poll() throws InterruptedException, IOException {
    for (Capture.Written record : capture.poll()) {
      apply(record);
    }
  }

  private void apply(Capture.Written record) throws IOException {
    String table = record.table().table();
    held = record.leavesHeld(held);
    Map<String, Row> rows = mirrors.computeIfAbsent(table, name -> new HashMap<>());
    JsonNode value = JSON.readTree(record.value() == null ? "{}" : record.value());
    switch (value.path("byssus").asText()) {
      case "watermark" -> watermarks = value.get("text").asInt(watermarks);
      case "truncated" -> rows.values().removeIf(row -> row.partition == record.partition());
      case "end-of-snapshot" -> sweep(table, record.partition(), value);
      default -> {
        String key = JSON.readTree(record.key()).toString();
        String columns = value.hasNonNull("after") ? value.get("after").toString() : null;
        rows.compute(
            key,
            (same, old) ->
                columns == null ? null : new Row(columns, record.partition(), record.offset()));
        if (value.has("op")) {
          changes.add(value);
          observer.see(table, key, columns);
        }
      }
    }
  }

  private void sweep(String table, int partition, JsonNode end) throws IOException {
    List<String> only = new ArrayList<>();
    end.path("partition_keys").forEach(key -> only.add(key.asText()));
    snapshots.merge(table, partition == 0 && only.isEmpty() ? 1 : 0, Integer::sum);
    Map<String, Row> rows = mirrors.get(table);
    for (String key : List.copyOf(rows.keySet())) {
      Row row = rows.get(key);
      if (row.partition == partition
          && row.offset < end.get("begin").asLong()
          && (only.isEmpty() || only.contains(JSON.readTree(key).elements().next().asText()))) {
        rows.remove(key);
        observer.see(table, key, null);
      }
    }
  }

  /** The rows of a table by their keys, both as JSON. */
  Map<String, String> mirror(String table) {
    Map<String, String> rows = new TreeMap<>();
    mirrors.getOrDefault(table, Map.of()).forEach((key, row) -> rows.put(key, row.columns));
    return rows;
  }

  /** How many snapshots of the whole table have ended. A deleted table counts as one. */
  int snapshots(String table) {
    return snapshots.getOrDefault(table, 0);
  }

  /** The errors that {@code describe} shows. */
  String errors() {
    return capture.parts().stream().map(part -> part.getError()).reduce("", String::concat);
  }

  void until(Callable<Boolean> condition) {
    untilAsserted(
        () -> {
          if (!condition.call()) {
            throw new AssertionError("the condition is false; status: " + capture.parts());
          }
        });
  }

  /** Polls until the assertion holds. A failure of the observer or the task ends the wait. */
  void untilAsserted(ThrowingRunnable assertion) {
    await()
        .atMost(TIMEOUT)
        .pollInSameThread()
        .pollInterval(Duration.ofNanos(1_000))
        .untilAsserted(
            () -> {
              try {
                poll();
              } catch (AssertionError e) {
                throw new IllegalStateException(e.getMessage(), e);
              }
              assertion.run();
            });
  }

  /** Polls until the source has written everything that it considers committed by now. */
  void catchUp(String table) throws Exception {
    int number = watermarks + 1;
    capture.request(SnapshotRequest.ofWatermark(DynamoDbSettings.table(table), "" + number));
    until(() -> watermarks == number);
  }

  @Override
  public void close() {
    capture.close();
  }
}
