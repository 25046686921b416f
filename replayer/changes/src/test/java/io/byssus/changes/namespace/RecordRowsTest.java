package io.byssus.changes.namespace;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.byssus.changes.database.Row;
import io.byssus.changes.source.TypeContract;
import io.byssus.client.Key;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;
import io.byssus.tables.namespace.NamespaceOrigin;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class RecordRowsTest {
  private static final String START =
      "{\"_partition_key\":\"k\",\"_sort_key\":\"\",\"_record_version\":\"1\"";

  /** Returns the row as the consumers of its topic read it. */
  private static String row(byte[] value) {
    Row row = RecordRows.of(Key.of("k"), value, 1, Optional.empty());
    String change = "{\"after\":" + new String(row.columns(), UTF_8) + "}";
    TableRecord read = TableRecordReader.read(row.keyJson(), change.getBytes(UTF_8));
    return assertInstanceOf(TableRecord.Written.class, read).row().toStringUtf8();
  }

  @Test
  void rowsHaveTheTypesThatViewsRead() throws IOException {
    var origin = new NamespaceOrigin("users");
    var spec = new ChangeSourceSpec(origin, origin.tables(), List.of(), List.of(), 1);
    var contract = TypeContract.of(spec, new TableName("namespace", "users"), file -> "");
    for (Key key : List.of(Key.of("7"), Key.of("~", "a/b"), Key.of("base64:", "1.0"))) {
      Row row = RecordRows.of(key, "{\"a\":1}".getBytes(UTF_8), 1, Optional.of(Instant.EPOCH));
      assertEquals(1L, contract.check(row.key(), row.columns()).get("a"));
    }
  }

  static Stream<String> fields() {
    return Stream.of(
        "\"b\":1.10,\"a\":-0,\"c\":1E+400,\"d\":123456789012345678901234567890.000",
        "\"a\":[null,true,{\"_value\":\"Grüße\\n\"}],\"\":{},\"byssus\":false",
        "\"a\":" + "9".repeat(500),
        "\"" + "€".repeat(10_000) + "\":0",
        "\"a\":" + "[".repeat(99) + "]".repeat(99));
  }

  @ParameterizedTest
  @MethodSource("fields")
  void theFieldsOfAnObjectKeepTheirOrderAndDigits(String fields) {
    assertEquals(START + "," + fields + "}", row((" {\n" + fields + "\t}\n").getBytes(UTF_8)));
  }

  static Stream<String> texts() {
    return Stream.of(
        "",
        "17",
        "\"text\"",
        "[1]",
        "\0plain 😀",
        "{",
        "{\"a\":",
        "{\"a\":1,}",
        "{\"a\":01}",
        "{\"a\":1} x",
        "{}{}",
        "\u2003{}",
        "\uFEFF{}",
        "{\"a\":1,\"a\":2}",
        "{\"a\":{\"b\":1,\"b\":2}}",
        "{\"_sort_key\":\"other\"}",
        "{\"_\\u0076alue\":\"other\"}",
        "{\"byssus_error\":\"ROW_TOO_LARGE\"}",
        "{\"a\":\"\\ud800\"}",
        "{\"\\udc00\":1}",
        "{\"a\":" + "9".repeat(501) + "}",
        "{\"a\":" + "9".repeat(5_000) + "}",
        "{\"" + "n".repeat(10_001) + "\":0}",
        "{\"a\":" + "[".repeat(100) + "]".repeat(100) + "}");
  }

  @ParameterizedTest
  @MethodSource("texts")
  void anyOtherTextIsOneColumn(String text) throws IOException {
    JsonNode row = new ObjectMapper().readTree(row(text.getBytes(UTF_8)));
    assertEquals(text, row.get("_value").textValue());
    assertEquals(4, row.size());
  }

  @Test
  void anEmptyObjectHasNoMoreColumnsAndOtherBytesAreBase64() {
    assertEquals(START + "}", row("{}".getBytes(UTF_8)));
    assertEquals(START + ",\"_value_base64\":\"e/8=\"}", row(new byte[] {'{', (byte) 0xFF}));
  }

  @Test
  void theVersionIsUnsignedAndTheExpiryIsInMilliseconds() {
    Row row =
        RecordRows.of(Key.of("~", "a/b"), new byte[0], -1, Optional.of(Instant.ofEpochMilli(7)));
    assertEquals(
        "{\"_partition_key\":\"~\",\"_sort_key\":\"a/b\","
            + "\"_record_version\":\"18446744073709551615\",\"_expires_ms\":7,\"_value\":\"\"}",
        new String(row.columns(), UTF_8));
    assertEquals(new RowKey("~~", "a/b"), row.key());
    assertEquals(new TableRecord.Deleted(row.key()), TableRecordReader.read(row.keyJson(), null));
    assertArrayEquals(row.keyJson(), RecordRows.deleted(Key.of("~", "a/b")).keyJson());
  }

  @Test
  void differentKeysHaveDifferentTexts() {
    byte[] binary = {(byte) 0xFF};
    byte[] lookAlike = "base64:/w==".getBytes(UTF_8);
    assertEquals("base64:/w==", KeyText.of(binary));
    assertEquals("base64:YmFzZTY0Oi93PT0=", KeyText.of(lookAlike));
    for (byte[] key : new byte[][] {binary, lookAlike, {}, "Zoë".getBytes(UTF_8)}) {
      assertArrayEquals(key, KeyText.parse(KeyText.of(key)).orElseThrow());
    }
    for (String text : new String[] {"base64:!", "base64:YQ==", "base64:/w", "\ud800"}) {
      assertEquals(Optional.empty(), KeyText.parse(text));
    }
  }
}
