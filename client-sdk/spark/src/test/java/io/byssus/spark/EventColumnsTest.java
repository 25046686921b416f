package io.byssus.spark;

import static io.byssus.testkit.FakeSchemaRegistry.frame;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.byssus.testkit.FakeSchemaRegistry;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How values and times are read. Every record has the Kafka timestamp {@link #ARRIVAL}. */
@Tag("slow")
class EventColumnsTest {
  private static final String ARRIVAL = "2025-06-01 00:00:00";
  private static final String TEN = "2025-01-01 10:00:00";

  private Dataset<Row> read(Map<String, String> more, List<byte[]> values) {
    Map<String, String> options = HourlyIngestTest.options("columns");
    options.putAll(more);
    Dataset<Row> records =
        Stage.session()
            .createDataset(values, Encoders.BINARY())
            .coalesce(1)
            .selectExpr(
                "value",
                "binary(null) as key",
                "'t' as topic",
                "0 as partition",
                "0L as offset",
                "timestamp '" + ARRIVAL + "' as timestamp");
    return EventColumns.of(records, IngestConfig.of(options));
  }

  private String times(Map<String, String> options, String... times) {
    return column(events(options, times), "event_time");
  }

  /** Events whose time field has these JSON values. */
  private Dataset<Row> events(Map<String, String> options, String... times) {
    List<byte[]> values =
        Arrays.stream(times).map(time -> ("{\"time\":" + time + "}").getBytes(UTF_8)).toList();
    return read(options, values);
  }

  private static String column(Dataset<Row> rows, String column) {
    return rows.selectExpr("string(" + column + ")")
        .as(Encoders.STRING())
        .collectAsList()
        .toString();
  }

  private static String list(String... values) {
    return Arrays.toString(values);
  }

  @Test
  void commonSpellingsAreRead() {
    assertEquals(
        list(TEN, TEN, TEN, TEN, TEN, TEN, "2025-01-01 00:00:00"),
        times(
            Map.of(),
            "\"2025-01-01 10:00:00+0000\"",
            "\"2025-01-01T11:00:00 Europe/Paris\"",
            "\"2025-1-1 10:00\"",
            "1735725600000",
            "1735725600000.0",
            "1.7357256e12",
            "\"2025-01-01\""));
  }

  @Test
  void aDeclaredUnitAndZoneApply() {
    assertEquals(
        list(TEN, TEN + ".25", null, TEN, TEN),
        times(
            Map.of("timeUnit", "seconds", "timeZone", "Asia/Kolkata"),
            "1735725600",
            "1735725600.25",
            "1735725600000",
            "\"2025-01-01 15:30:00\"",
            "\"2025-01-01T10:00:00Z\""));
    assertEquals(
        list(TEN + ".123456"), times(Map.of("timeUnit", "nanoseconds"), "1735725600123456789"));
    for (String option : List.of("timeUnit", "timeZone", "schemaRegistry.user")) {
      assertThrows(IllegalArgumentException.class, () -> read(Map.of(option, "x"), List.of()));
    }
  }

  @Test
  void expressionsOfOtherTypesMeanWhatSparksCastMeans() {
    String field = "get_json_object(string(value), '$.time')";
    assertEquals(
        list(TEN, null, ARRIVAL),
        times(Map.of("time", "bigint(" + field + ")"), "1735725600", "1735725600000", "null"));
    assertEquals(list(ARRIVAL), times(Map.of("time", "timestamp"), "\"soon\""));
    assertEquals(
        list(TEN), times(Map.of("time", "to_timestamp_ntz(" + field + ")"), '"' + TEN + '"'));
  }

  @Test
  void anUnreadableTimeHasAReasonAndAMissingOneIsFlagged() {
    Dataset<Row> rows =
        events(Map.of(), "1735725600", "\"10:00\"", "\"0001-01-01T00:00:00Z\"", "\"cut", "null");
    assertEquals(list(null, null, null, null, ARRIVAL), column(rows, "event_time"));
    assertEquals("[false, false, false, false, true]", column(rows, "time_missing"));
    String reasons = column(rows, "reason");
    assertTrue(
        reasons.matches(".*timeUnit to seconds.*10:00.*1900.*not valid JSON, null]"), reasons);
  }

  @Test
  void framedValuesBecomeJsonAndAnUnavailableRegistryFailsTheTask() throws Exception {
    try (FakeSchemaRegistry registry = new FakeSchemaRegistry()) {
      registry.requireLogin("ingest", "secret");
      int avro =
          registry.register(
              "AVRO",
              """
              {"type": "record", "name": "Click", "fields": [{"name": "id", "type": "string"},
                {"name": "time", "type": {"type": "long", "logicalType": "timestamp-millis"}}]}
              """);
      List<byte[]> values =
          List.of(
              frame(avro, HexFormat.of().parseHex("0261" + "80b4f6948465")),
              frame(
                  registry.register("PROTOBUF", clickProto()),
                  HexFormat.of().parseHex("00" + "0a0170" + "10809abb8ac232")),
              frame(registry.register("JSON", "{}"), json("j")),
              json("plain"),
              frame(avro, new byte[] {2}),
              frame(999, json("unknown schema")));
      Map<String, String> options =
          Map.of(
              "schemaRegistry.url", registry.url(),
              "schemaRegistry.user", "ingest",
              "schemaRegistry.password", "secret");
      Dataset<Row> rows = read(options, values);
      assertEquals(
          list("a " + TEN, "p " + TEN, "j " + TEN, "plain " + TEN, null, null),
          column(rows, "get_json_object(value, '$.id') || ' ' || event_time"));
      assertEquals(
          list(null, null, null, TEN, null, null), column(read(Map.of(), values), "event_time"));

      registry.failWith(503);
      Exception failure = assertThrows(Exception.class, rows::collectAsList);
      assertTrue(failure.getMessage().contains("503"), failure::toString);
    }
  }

  private static byte[] json(String id) {
    return ("{\"id\":\"" + id + "\",\"time\":\"" + TEN + "\"}").getBytes(UTF_8);
  }

  private static String clickProto() {
    DescriptorProto.Builder click = DescriptorProto.newBuilder().setName("Click");
    click
        .addFieldBuilder()
        .setName("id")
        .setNumber(1)
        .setType(FieldDescriptorProto.Type.TYPE_STRING);
    click
        .addFieldBuilder()
        .setName("time")
        .setNumber(2)
        .setType(FieldDescriptorProto.Type.TYPE_INT64);
    FileDescriptorProto file =
        FileDescriptorProto.newBuilder().setSyntax("proto3").addMessageType(click).build();
    return Base64.getEncoder().encodeToString(file.toByteArray());
  }
}
