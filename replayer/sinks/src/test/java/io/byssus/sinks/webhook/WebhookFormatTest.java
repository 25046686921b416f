package io.byssus.sinks.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.definitions.DefinitionName;
import io.byssus.engine.tracking.TrackerPlan;
import io.byssus.engine.tracking.TrackerStep;
import io.byssus.expressions.ValueType;
import io.byssus.keys.RowKey;
import io.byssus.model.ErrorValue;
import io.byssus.sinks.delivery.Change;
import io.byssus.sinks.delivery.Delivery;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.MissingColumns;
import io.byssus.tables.TableRecord;
import io.byssus.tables.types.TableType;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.state.Stores;
import org.apache.kafka.streams.test.TestRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WebhookFormatTest {
  private static final DefinitionName SOURCE = new DefinitionName("ChangeSource", "shop");
  private static final String KEY = "{\"id\":1}";
  private static final ByteArrayDeserializer BYTES = new ByteArrayDeserializer();

  @TempDir Path folder;
  private TopologyTestDriver driver;
  private long sent;
  private Set<String> missing = Set.of();

  @AfterEach
  void close() {
    if (driver != null) {
      driver.close();
    }
  }

  @Test
  void onlyChangesOfTheBodyAreWritten() {
    var format = format(Map.of("n", List.of("row.a + 1", "row.missing")), false);
    start(format);
    send(KEY, "{\"op\":\"r\",\"after\":{\"a\":1,\"b\":1}}");
    send(KEY, "{\"op\":\"u\",\"after\":{\"a\":1,\"b\":2}}");
    send(KEY, "{\"op\":\"u\",\"after\":{\"a\":2}}");
    send(KEY, "{\"op\":\"u\",\"after\":null,\"too_large\":2000000}");
    send(KEY, null);
    String unknown =
        new ErrorValue(ErrorValue.TOO_LARGE, "the row or document exceeds its size limit").toJson();
    assertEquals(
        List.of(
            "CREATED true {\"n\":[2,null]}",
            "UPDATED false {\"n\":[3,null]}",
            "UPDATED false {\"n\":[" + unknown + "," + unknown + "]}",
            "DELETED false "),
        changes());
    assertTrue(format.problem().startsWith("row.missing"));
  }

  @Test
  void aSnapshotReportsChangesUnlessItIsTheFirstOrHasAnotherSchema() {
    start(format(Map.of(), false));
    snapshot("a", "{'n':1}", "{'n':1}");
    changes();
    snapshot("a", "{'n':1}", "{'n':null}", "{'n':3}");
    assertEquals(List.of("UPDATED false {\"n\":null}", "CREATED false {\"n\":3}"), changes());
    snapshot("b", "{'n':'1'}");
    assertEquals("UPDATED true {\"n\":\"1\"}", changes().get(0));
  }

  @Test
  void aSnapshotAfterAnInterruptionReportsEveryDifferenceEvenWithAnotherSchema() {
    start(format(Map.of("n", "row.n"), false));
    snapshot("a", "{'n':1}", "{'n':2}");
    changes();
    send(
        new String(ControlRecords.watermarkKey(), UTF_8),
        new String(ControlRecords.watermark(ControlRecords.INTERRUPTED), UTF_8));
    snapshot("");
    String truncated = new String(ControlRecords.truncated(), UTF_8);
    send(truncated, truncated);
    assertEquals(List.of(), changes());
    snapshot("b", "{'n':1,'m':0}", "{'n':5,'m':0}", "{'n':3,'m':0}");
    assertEquals(List.of("UPDATED false {\"n\":5}", "CREATED false {\"n\":3}"), changes());
    snapshot("c", "{'n':'1'}", "{'n':5}", "{'n':3}");
    assertEquals(List.of("UPDATED true {\"n\":\"1\"}"), changes());
  }

  @Test
  void recordsThatLackAUsedColumnAreSkippedAndItsReturnReportsTheDifferences() {
    var format =
        new WebhookFormat(
            SOURCE, Map.of("n", "row.n"), Set.of("n"), () -> Optional.of(TableType.UNKNOWN));
    format.prepare();
    start(format);
    snapshot("a", "{'n':1}", "{'n':2}", "{'n':3}");
    changes();
    missing = Set.of("old", "n");
    snapshot("b", "{'m':1}", "{'m':5}");
    send("{\"id\":2}", null);
    assertEquals(List.of(), changes());
    missing = Set.of("old", "m");
    snapshot("c", "{'n':1}", "{'n':5}");
    assertEquals(List.of("UPDATED false {\"n\":5}", "DELETED false "), changes());
  }

  private void snapshot(String digest, String... rows) {
    long begin = digest.isEmpty() ? 0 : sent;
    for (int id = 0; id < rows.length; id++) {
      String value = "{'op':'r','after':%s,'schema_digest':'%s'}".formatted(rows[id], digest);
      send("{\"id\":" + id + "}", value.replace('\'', '"'));
    }
    send(
        new String(ControlRecords.endOfSnapshotKey(List.of()), UTF_8),
        new String(ControlRecords.endOfSnapshot(begin, List.of(), digest), UTF_8));
  }

  @Test
  void aBodyCalculatesWithCapturedDecimalsAndBooleans() {
    List<String> fields =
        List.of(
            "row.price",
            "row.price > 10",
            "row.price * row.amount",
            "row.id == 7",
            "'order:' + row.id",
            "row.paid ? 'yes' : 'no'");
    start(format(Map.of("n", fields), false));
    send(KEY, "{\"after\":{\"id\":\"7\",\"price\":\"10.50\",\"amount\":3,\"paid\":1}}");
    assertEquals(
        List.of("CREATED false {\"n\":[\"10.50\",true,\"31.50\",true,\"order:7\",\"yes\"]}"),
        changes());
  }

  @Test
  void aBodyAddsTwoDecimalColumns() {
    var fields = List.of("row.id", "row.net > 100", "row.net + row.tax", "row.on ? row.id + 1 : 0");
    start(format(Map.of("n", fields), false));
    send(
        KEY, "{'op':'u','after':{'id':'7','net':'150.50','tax':'9.00','on':1}}".replace('\'', '"'));
    assertEquals(List.of("CREATED false {\"n\":[\"7\",true,\"159.50\",\"8\"]}"), changes());
  }

  @Test
  void theRenewalOfAMembershipIsNoChange() {
    start(format(Map.of(), true));
    send(KEY, "{\"op\":\"u\",\"after\":{\"since\":1,\"until\":2}}");
    send(KEY, "{\"op\":\"u\",\"after\":{\"since\":1,\"until\":3}}");
    assertEquals(List.of("CREATED false {\"since\":1}"), changes());
  }

  @Test
  void theDueTimeHoldsAClockBackUntilSweepsAndExpiriesAreWritten() {
    start(format(Map.of(), false));
    driver.advanceWallClockTime(Duration.ofSeconds(1));
    send(KEY, "{\"op\":\"u\",\"expires_ms\":5000,\"after\":{}}");
    assertEquals(5_000, lastDueMs());
    driver.advanceWallClockTime(Duration.ofSeconds(5));
    // A slow step leaves the search for the next timer to the following one.
    driver.advanceWallClockTime(Duration.ofSeconds(1));
    assertTrue(lastDueMs() > 7_000);
    assertEquals(List.of("CREATED false {}", "DELETED false "), changes());

    int rows = 3_000;
    for (int id = 0; id < rows; id++) {
      send("{\"id\":" + id + "}", "{\"op\":\"u\",\"after\":{}}");
    }
    assertEquals(rows, changes().size());
    String truncated = new String(ControlRecords.truncated(), UTF_8);
    send(truncated, truncated);
    int swept = changes().size();
    // How much the first step sweeps depends on the machine.
    if (swept < rows) {
      assertEquals(0, lastDueMs());
    }
    while (swept < rows) {
      driver.advanceWallClockTime(Duration.ofMillis(20));
      swept += changes().size();
      boolean passed = dueTimes().stream().anyMatch(dueMs -> dueMs > 0);
      assertFalse(passed && swept < rows);
    }
  }

  @Test
  void anOldChangeKeepsItsTimeInARecordThatKafkaDoesNotCompactYet() {
    start(format(Map.of(), false));
    Duration now = Duration.ofDays(30);
    driver.advanceWallClockTime(now);
    send(KEY, "{\"source\":{\"ts_ms\":7},\"after\":{}}");
    send(KEY, null);
    var records = driver.createOutputTopic("out", BYTES, BYTES).readRecordsToList();
    assertEquals(2, records.size());
    for (var written : records) {
      assertEquals(now.toMillis(), written.timestamp());
      var read = new ConsumerRecord<>("out", 0, 0, written.key(), written.value());
      written.headers().forEach(read.headers()::add);
      assertEquals(7, WebhookFormat.read(read).timeMs());
    }
  }

  @Test
  void anIdDependsOnWhatDeterminesItsPayload() {
    var names = new WebhookNames("c", "s");
    ByteString key = ByteString.copyFromUtf8(KEY);
    var change = new Change(key, Change.Type.CREATED, false, ByteString.copyFromUtf8("{}"), 0, 0);
    Message first =
        Message.notification(names, new Delivery(1, 7, change, Delivery.Condition.ALWAYS));
    assertEquals(
        "{\"type\":\"row.created\",\"timestamp\":\"1970-01-01T00:00:00Z\",\"key\":{\"id\":1},"
            + "\"data\":{},\"sequence\":7}",
        first.payload().toStringUtf8());
    // A sink that is created again has other generations.
    assertNotEquals(
        first.id(),
        Message.notification(names, new Delivery(2, 7, change, Delivery.Condition.ALWAYS)).id());
    var later = new Change(key, Change.Type.UPDATED, true, change.body(), 9, 9);
    assertEquals(Message.call("http://a", change), Message.call("http://a", later));
    assertNotEquals(Message.call("http://a", change).id(), Message.call("http://b", change).id());
  }

  private void start(WebhookFormat format) {
    var settings = new Properties();
    settings.put(StreamsConfig.STATE_DIR_CONFIG, folder.toString());
    var plan = new TrackerPlan("app", "table", false, "out", OptionalInt.empty(), Map.of(), format);
    var topology = TrackerStep.topology(plan, Stores.inMemoryKeyValueStore(TrackerStep.STORE));
    driver = new TopologyTestDriver(topology, settings, Instant.EPOCH);
  }

  private void send(String key, String value) {
    sent++;
    var headers = new RecordHeaders();
    if (!missing.isEmpty()) {
      headers.add(MissingColumns.HEADER, MissingColumns.text(missing).getBytes(UTF_8));
    }
    driver
        .createInputTopic("table", new StringSerializer(), new StringSerializer())
        .pipeInput(new TestRecord<>(key, value, headers, 0L));
  }

  private List<String> changes() {
    return driver.createOutputTopic("out", BYTES, BYTES).readKeyValuesToList().stream()
        .map(it -> WebhookFormat.read(new ConsumerRecord<>("out", 0, 0, it.key, it.value)))
        .map(it -> it.type() + " " + it.snapshot() + " " + it.body().toStringUtf8())
        .toList();
  }

  private List<Long> dueTimes() {
    return driver.createOutputTopic("app.due-times", BYTES, BYTES).readValuesToList().stream()
        .map(value -> ByteBuffer.wrap(value).getLong())
        .toList();
  }

  private long lastDueMs() {
    List<Long> all = dueTimes();
    return all.get(all.size() - 1);
  }

  private static WebhookFormat format(Map<String, Object> body, boolean dropsUntil) {
    var format =
        new WebhookFormat(
            dropsUntil ? new DefinitionName("Segment", "s") : SOURCE,
            body,
            Set.of(),
            () -> Optional.of(TableType.UNKNOWN));
    format.prepare();
    return format;
  }

  @Test
  void aColumnThatAViewHasLostIsAnErrorInTheBody() {
    var type = new TableType(ValueType.Row.UNTYPED.with("n", ValueType.TEXT), List.of(), true);
    var format =
        new WebhookFormat(
            new DefinitionName("View", "v"),
            Map.of("n", "row.n"),
            Set.of(),
            () -> Optional.of(type));
    format.prepare();
    var row =
        new TableRecord.Written(
            new RowKey("1", ""), ByteString.copyFromUtf8("{\"m\":1}"), Optional.empty());

    assertTrue(ErrorValue.occursIn(format.output(row, null, null).orElseThrow()));
  }

  @Test
  void aBodyComputesWithTheTypesOfItsRow() {
    var columns =
        ValueType.Row.UNTYPED
            .with("id", ValueType.INTEGER)
            .with("zip", ValueType.TEXT)
            .with("total", ValueType.decimal(2));
    var format =
        new WebhookFormat(
            SOURCE,
            Map.of("n", List.of("row.id + 1", "row.zip + row.zip", "row.total + 0.2")),
            Set.of(),
            () -> Optional.of(new TableType(columns, List.of(), true)));
    format.prepare();
    var row = ByteString.copyFromUtf8("{\"id\":\"7\",\"zip\":\"10\",\"total\":987654321098765.43}");

    var written = new TableRecord.Written(new RowKey("7", ""), row, Optional.empty());
    assertEquals(
        "{\"n\":[\"8\",\"1010\",987654321098765.63]}",
        format.output(written, new byte[0], new byte[0]).orElseThrow().toStringUtf8());
  }
}
