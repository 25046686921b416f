package io.byssus.changes.dynamodb;

import static io.byssus.changes.dynamodb.DynamoDbCapture.FAST;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.SnapshotRequest;
import io.byssus.tables.dynamodb.DynamoDbOrigin;
import io.byssus.testkit.Seed;
import io.byssus.testkit.dynamodb.DynamoDbServer;
import io.byssus.testkit.dynamodb.FakeDynamoDb;
import io.byssus.testkit.dynamodb.FakeDynamoDb.Behavior;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.connect.errors.ConnectException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class DynamoDbCaptureTest {
  private FakeDynamoDb server;
  private DynamoDbCapture source;

  @BeforeEach
  void start() throws IOException {
    server = FakeDynamoDb.start();
    server.behave(FAST);
    server.createTable("items", "id:N");
    source = new DynamoDbCapture(DynamoDbCapture.spec(server, "dynamodb.*"));
  }

  @AfterEach
  void stop() {
    source.close();
    server.close();
  }

  private void put(int id, String value) throws IOException {
    server.put("items", "{\"id\":{\"N\":\"%d\"},\"v\":{\"S\":\"%s\"}}".formatted(id, value));
  }

  private void awaitValues(String... values) {
    source.untilAsserted(
        () ->
            assertEquals(
                List.of(values),
                source.mirror("items").values().stream()
                    .map(row -> row.replaceAll(".*\"v\":\"|\"}", ""))
                    .toList()));
  }

  private void load() throws IOException {
    put(1, "a");
    source.until(() -> source.snapshots("items") == 1);
  }

  @Test
  void everyChangeArrivesOnceAndInOrderAcrossSplitsRestartsAndFailures() throws Exception {
    var random = new Random(Seed.of("DynamoDbCaptureTest").value());
    var table = new RandomTable(server, "ordered", random);
    table.create();
    source.until(() -> source.snapshots("ordered") == 1);
    source.catchUp("ordered");
    server.behave(new Behavior(FAST.tick(), 5, 6, Duration.ofSeconds(5), 10));
    Map<String, List<String>> seen = new TreeMap<>();
    source.observer = (t, key, row) -> seen.computeIfAbsent(key, k -> new ArrayList<>()).add(row);
    for (int step = 1; step <= 600; step++) {
      table.write();
      if (random.nextInt(4) == 0) {
        source.poll();
      }
      if (step % 40 == 0) {
        server.split("ordered");
      } else if (step % 110 == 0) {
        source.capture.stopTask();
      } else if (step % 170 == 0) {
        server.advance(Duration.ofMinutes(16));
      }
    }
    source.untilAsserted(() -> assertEquals(600, source.changes.size()));
    assertEquals(table.changes(), seen);
    assertEquals(1, source.snapshots("ordered"));
  }

  @Test
  void aNewAddressContinuesOnlyWithTheSameStreams() throws Exception {
    load();
    try (FakeDynamoDb other = FakeDynamoDb.start()) {
      source.capture.reconnect(true, Map.of("dynamodb.endpoint", other.endpoint()));
      put(2, "b");
      source.until(() -> source.errors().contains("none of its tables has a stream"));
    }
    source.capture.reconnect(true, Map.of("dynamodb.endpoint", server.endpoint()));
    awaitValues("a", "b");
    assertEquals(1, source.snapshots("items"));
  }

  @Test
  void anEmptyListingDoesNotReplayAFinishedShard() throws Exception {
    load();
    put(1, "older");
    server.rollOver("items");
    put(1, "newest");
    awaitValues("newest");
    for (int percent : List.of(100, 0)) {
      server.omitShards(percent);
      int listings = server.requests("DescribeStream");
      source.until(() -> server.requests("DescribeStream") >= listings + 2);
    }
    source.catchUp("items");
    assertEquals(
        List.of("a", "older", "newest"),
        source.changes.stream().map(change -> change.at("/after/v").asText()).toList());
  }

  @Test
  void allTablesShareTheLimitOfDescribeStream() throws Exception {
    server.behave(Behavior.PLAIN);
    List<String> tables = IntStream.range(0, 11).mapToObj(n -> "table" + n).toList();
    for (String table : tables) {
      server.createTable(table, "id:N");
    }
    source.until(() -> server.requests("DescribeStream") > tables.size());
    server.behave(FAST);
    source.until(() -> tables.stream().allMatch(table -> source.snapshots(table) == 1));
    assertTrue(server.peakListingRate() <= 10, "requests per second: " + server.peakListingRate());
  }

  @Test
  void onlyADeletionByTimeToLiveIsMarkedAsExpired() throws Exception {
    load();
    put(2, "b");
    server.expire("items", "{\"id\":{\"N\":\"1\"}}");
    server.delete("items", "{\"id\":{\"N\":\"2\"}}");
    awaitValues();
    assertEquals(
        List.of("r", "c", "dtrue", "d"),
        source.changes.stream()
            .map(change -> change.get("op").asText() + change.at("/source/expired").asText())
            .toList());
  }

  @Test
  void streamRequestsGoToTheirOwnEndpoint() throws Exception {
    try (FakeDynamoDb streams = FakeDynamoDb.start()) {
      streams.createTable("items", "id:N");
      var origin =
          new DynamoDbOrigin(
              DynamoDbServer.REGION,
              Optional.of(server.endpoint()),
              Optional.of(streams.endpoint()),
              Optional.of(DynamoDbCapture.KEY),
              Duration.ofMillis(1));
      source.close();
      source =
          new DynamoDbCapture(
              new ChangeSourceSpec(origin, List.of("dynamodb.items"), List.of(), List.of(), 2));
      source.until(() -> streams.requests("GetRecords") > 0);
      assertEquals(0, server.requests("DescribeStream") + server.requests("GetRecords"));
      assertEquals(0, streams.requests("DescribeTable"));
    }
  }

  @Test
  void theSourceIsReadyOnlyAfterItsFirstSnapshotEvenIfTheTaskRestarts() throws Exception {
    put(1, "a");
    server.fail("Scan", "ProvisionedThroughputExceededException");
    for (int requests : List.of(3, 6)) {
      source.capture.stopTask();
      source.until(() -> server.requests("Scan") >= requests);
      assertFalse(source.capture.isReady());
    }
    server.fail("Scan", null);
    source.until(source.capture::isReady);
    assertEquals(1, source.mirror("items").size());
    source.capture.stopTask();
    source.until(source.capture::isReady);
    source.catchUp("items");
    assertEquals(1, source.snapshots("items"));
  }

  @Test
  void aRecordThatArrivesAfterANewerSnapshotIsReplacedByAnotherSnapshot() throws Exception {
    load();
    server.behave(new Behavior(FAST.tick(), 1_000, 0, Duration.ofHours(10), 0));
    put(1, "b");
    put(1, "c");
    source.capture.request(
        new SnapshotRequest(Optional.of(DynamoDbSettings.table("items")), List.of()));
    source.until(() -> source.snapshots("items") == 2);
    source.capture.stopTask();
    server.advance(Duration.ofHours(10));
    source.until(() -> source.snapshots("items") == 3);
    assertEquals(
        List.of("a", "c", "c"),
        source.changes.stream().map(change -> change.at("/after/v").asText()).toList());
    assertTrue(source.capture.gaps().toString().contains("after a newer snapshot"));
  }

  @Test
  void anIdleSourceKeepsItsPositionForDays() throws Exception {
    source.until(() -> source.snapshots("items") == 1);
    for (int hours = 0; hours < 48; hours += 12) {
      server.rollOver("items");
      server.advance(Duration.ofHours(12));
      source.catchUp("items");
      source.capture.stopTask();
    }
    put(1, "a");
    awaitValues("a");
    assertEquals(1, source.snapshots("items"));
  }

  @Test
  void recordsThatWereTrimmedFromAnUnreadShardCauseASnapshot() throws Exception {
    source.until(() -> source.snapshots("items") == 1);
    source.capture.stopTask();
    put(1, "trimmed");
    server.advance(Duration.ofHours(25));
    awaitValues("trimmed");
    assertEquals("r", source.changes.get(0).get("op").asText());
    source.capture.stopTask();
    source.poll();
    assertEquals(1, source.capture.gaps().size());
  }

  @Test
  void aTrimmedDataErrorCausesASnapshot() throws Exception {
    load();
    server.fail("GetRecords", "TrimmedDataAccessException");
    source.until(() -> source.capture.parts().toString().contains("may have trimmed records"));
    server.fail("GetRecords", null);
    source.until(() -> source.snapshots("items") == 2);
  }

  @Test
  void aTableWithoutAUsableStreamKeepsItsRowsUntilItHasOne() throws Exception {
    load();
    server.disableStream("items");
    put(2, "b");
    source.until(() -> source.errors().contains("enable DynamoDB Streams"));
    awaitValues("a");
    server.enableStream("items", "KEYS_ONLY");
    source.until(() -> source.errors().contains("view type KEYS_ONLY"));
    server.enableStream("items", "NEW_IMAGE");
    awaitValues("a", "b");
    assertEquals("", source.errors());

    server.delete("items", "{\"id\":{\"N\":\"1\"}}");
    awaitValues("b");
    JsonNode delete = source.changes.get(source.changes.size() - 1);
    assertEquals("{\"id\":\"1\"}", delete.get("before").toString());
    assertTrue(delete.at("/source/shard").asText().startsWith("shardId-"), delete::toString);
  }

  @Test
  void aMirrorKeepsItsRowsWhileTheStreamIsReplaced() throws Exception {
    load();
    server.disableStream("items");
    long described = server.requests("DescribeTable");
    source.until(() -> server.requests("DescribeTable") >= described + 2);
    assertEquals(1, source.mirror("items").size());
    put(2, "b");
    server.delete("items", "{\"id\":{\"N\":\"1\"}}");
    server.enableStream("items", "NEW_IMAGE");
    awaitValues("b");
    source.catchUp("items");
    assertEquals("d", source.changes.get(source.changes.size() - 1).get("op").asText());
    assertEquals(2, source.snapshots("items"));
  }

  @Test
  void aTableThatIsDeletedWhileNoTaskRunsKeepsItsRowsAndIsCapturedAgainLater() throws Exception {
    load();
    source.capture.stopTask();
    server.deleteTable("items");
    source.until(() -> source.held);
    awaitValues("a");
    server.createTable("items", "id:N", "v:S");
    put(2, "b");
    awaitValues("b");
  }

  @Test
  void lastingThrottlingIsReportedAndLosesNothing() throws Exception {
    load();
    server.fail("GetRecords", "LimitExceededException");
    put(2, "b");
    source.until(() -> source.errors().contains("not responding"));
    server.fail("GetRecords", null);
    awaitValues("a", "b");
    assertEquals("", source.errors());
    assertEquals(1, source.snapshots("items"));
  }

  @Test
  void aMissingPermissionFailsTheTaskAndKeepsTheMirror() throws Exception {
    source.close();
    source = new DynamoDbCapture(DynamoDbCapture.spec(server, "dynamodb.items"));
    load();
    source.capture.stopTask();
    server.fail("DescribeTable", "AccessDeniedException");
    assertFailure("DescribeTable failed; allow that action in the IAM policy");
    server.fail("DescribeTable", null);
    put(2, "b");
    awaitValues("a", "b");
    assertEquals(1, source.snapshots("items"));

    source.capture.stopTask();
    source.capture.request(new SnapshotRequest(Optional.empty(), List.of()));
    server.fail("DescribeTable", "AccessDeniedException");
    assertFailure("DescribeTable failed; allow that action in the IAM policy");
    assertEquals(2, source.mirror("items").size());

    // The snapshot of all tables keeps the positions.
    server.fail("DescribeTable", null);
    put(2, "c");
    put(2, "d");
    source.until(() -> source.snapshots("items") == 2);
    assertTrue(source.changes.stream().anyMatch(c -> c.at("/after/v").asText().equals("c")));
    assertEquals(List.of(), source.capture.gaps());
  }

  @Test
  void aRequestThatRelease262c6f7CarriedOutIsNotRepeated() throws Exception {
    load();
    source.capture.request(
        new SnapshotRequest(Optional.of(DynamoDbSettings.table("items")), List.of()));
    source.until(() -> source.snapshots("items") == 2);
    source.capture.stopTask();
    source.capture.reverseKeyOfRequests();
    // Requests are carried out in order, so a repeated snapshot would precede the watermark.
    source.catchUp("items");
    assertEquals(2, source.snapshots("items"));
  }

  @Test
  void unusableCredentialsAreNamedButNotShown() {
    source.capture.config().put("dynamodb.key.id", "another-key");
    assertFalse(assertFailure("DynamoDB rejected the credentials").contains("another-key"));
    source.capture.config().put("dynamodb.key.id", "[default]\nkey = another-key");
    assertFalse(assertFailure("must each contain one line").contains("another-key"));
  }

  @Test
  void aSourceWithoutTablesOrWithAMaskedKeyDoesNotStart() throws Exception {
    server.deleteTable("items");
    assertFailure("check the region and the names");
    server.createTable("items", "secret:S");
    assertFailure("dynamodb.items.secret is part of the primary key");
  }

  private String assertFailure(String expected) {
    String message =
        assertThrows(ConnectException.class, () -> source.until(() -> false)).getMessage();
    assertTrue(message.contains(expected), message);
    source.capture.stopTask();
    return message;
  }

  /** System properties are first in the SDK's default chain, so it looks no further. */
  @Test
  void defaultCredentialsComeFromTheSdk() throws Exception {
    var origin =
        new DynamoDbOrigin(
            DynamoDbServer.REGION,
            Optional.of(server.endpoint()),
            Optional.empty(),
            Optional.empty(),
            Duration.ofMillis(1));
    source.close();
    source =
        new DynamoDbCapture(
            new ChangeSourceSpec(origin, List.of("dynamodb.items"), List.of(), List.of(), 2));
    System.setProperty("aws.accessKeyId", DynamoDbServer.ACCESS_KEY);
    System.setProperty("aws.secretAccessKey", DynamoDbServer.SECRET_KEY);
    try {
      load();
      assertEquals(0, server.requests("ListTables"));
    } finally {
      source.capture.stopTask();
      System.clearProperty("aws.accessKeyId");
      System.clearProperty("aws.secretAccessKey");
    }
  }
}
