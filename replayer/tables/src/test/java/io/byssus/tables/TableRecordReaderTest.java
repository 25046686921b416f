package io.byssus.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.keys.RowKey;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TableRecordReaderTest {
  @Test
  void aRowIsCutOutAsItStandsThere() {
    String row = "{\"id\":7,\"price\":1.10,\"tags\":\"{\\\"a\\\":\\\"é}\\\"}\"}";
    assertEquals(
        new TableRecord.Written(
            new RowKey("7", "x"), ByteString.copyFromUtf8(row), Optional.empty()),
        read(
            "{\"id\":7,\"sort\":\"x\"}",
            "{\"op\":\"u\",\"before\":{\"after\":1},\"after\":" + row + ",\"source\":{}}"));
  }

  @Test
  void aDeleteAndItsTombstoneMeanTheSame() {
    var deleted = new TableRecord.Deleted(new RowKey("7", ""));
    assertEquals(deleted, read("{\"id\":7}", "{\"op\":\"d\",\"before\":{},\"after\":null}"));
    assertEquals(deleted, read("{\"id\":7}", null));
  }

  @Test
  void aRowThatIsTooLargeIsNoDelete() {
    assertEquals(
        new TableRecord.TooLarge(new RowKey("7", ""), 2_000_000),
        read("{\"id\":7}", "{\"op\":\"u\",\"before\":null,\"after\":null,\"too_large\":2000000}"));
  }

  @Test
  void controlRecordsAreReadBack() {
    for (List<String> keys : List.of(List.<String>of(), List.of("a", "\"b"))) {
      assertEquals(
          new TableRecord.EndOfSnapshot(12, keys),
          TableRecordReader.read(
              ControlRecords.endOfSnapshotKey(keys), ControlRecords.endOfSnapshot(12, keys)));
    }
    assertEquals(
        new TableRecord.Truncated(),
        TableRecordReader.read(ControlRecords.truncated(), ControlRecords.truncated()));
    assertEquals(
        new TableRecord.Watermark("a \" b"),
        TableRecordReader.read(ControlRecords.watermarkKey(), ControlRecords.watermark("a \" b")));
  }

  @Test
  void whatIsUnknownIsNamed() {
    assertMessage("upgrade this process", "{\"byssus\":\"later\"}", "{\"byssus\":\"later\"}");
    assertMessage("no field 'after'", "{\"id\":1}", "{}");
    assertMessage("a JSON object was expected", "17", null);
    assertMessage("key {\"id\":1}", "{\"id\":1}", "{");
  }

  private static void assertMessage(String part, String key, String value) {
    String message =
        assertThrows(IllegalArgumentException.class, () -> read(key, value)).getMessage();
    assertTrue(message.contains(part), message);
  }

  private static TableRecord read(String key, String value) {
    return TableRecordReader.read(
        key.getBytes(StandardCharsets.UTF_8),
        value == null ? null : value.getBytes(StandardCharsets.UTF_8));
  }
}
