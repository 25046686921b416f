package io.byssus.connect;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.Key;
import io.byssus.keys.KeyExpression;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;

class RecordFormatTest {
  private static final Schema LINE =
      SchemaBuilder.struct()
          .field("order", Schema.INT64_SCHEMA)
          .field("line", Schema.INT32_SCHEMA)
          .build();
  private static final Struct LINE_3 = new Struct(LINE).put("order", 17L).put("line", 3);
  private static final byte[] BYTES = {0, 1, (byte) 0xff};

  private final RecordFormat plain = new RecordFormat(Optional.empty(), Optional.empty());

  @Test
  void aRecordKeyOfAnyConverterIsAKey() {
    assertEquals(Key.of("17", "3"), plain.key(record(LINE_3, null)));
    assertEquals(Key.of("3", "17"), plain.key(record(Map.of("order", 17L, "line", 3L), null)));
    assertEquals(Key.of("NL"), plain.key(record("NL", null)));
    assertEquals(Key.of("17"), plain.key(record(17L, null)));
    assertEquals(Key.of(BYTES), plain.key(record(BYTES, null)));
    assertEquals(Key.of("0001ff"), plain.key(record(Map.of("id", ByteBuffer.wrap(BYTES)), null)));
  }

  @Test
  void expressionsMakeOtherKeys() {
    RecordFormat format = format("'line-' + key.line", "key.order + '/' + table");
    assertEquals(Key.of("line-3", "17/orders"), format.key(record(LINE_3, null)));
    assertEquals(Key.of("NL!", "x"), format("key.text + '!'", "'x'").key(record("NL", null)));
    assertThrows(DataException.class, () -> format("key.nothing", "'x'").key(record(LINE_3, null)));
  }

  @Test
  void whatIsNoKeySaysWhy() {
    assertTrue(refusal(null).contains("ValueToKey"));
    assertEquals("field id of its key is null", refusal(Collections.singletonMap("id", null)));
    assertEquals("field id of its key is not a scalar value", refusal(Map.of("id", Map.of())));
  }

  @Test
  void aValueOfAnyConverterIsStoredAsTextOrBytesOrJson() {
    assertEquals("{\"order\":17,\"line\":3}", value(LINE, LINE_3));
    assertEquals("{\"a\":[1,null]}", value(null, Map.of("a", Arrays.asList(1L, null))));
    assertEquals("no JSON", value(Schema.STRING_SCHEMA, "no JSON"));
    assertEquals("1.10", value(Decimal.schema(2), new BigDecimal("1.10")));
    assertArrayEquals(BYTES, plain.value(record("k", BYTES)));
    assertArrayEquals(BYTES, plain.value(record("k", ByteBuffer.wrap(BYTES))));
  }

  private String refusal(Object key) {
    return assertThrows(DataException.class, () -> plain.key(record(key, null))).getMessage();
  }

  private String value(Schema schema, Object value) {
    SinkRecord record = new SinkRecord("orders", 0, null, "k", schema, value, 0);
    return new String(plain.value(record), StandardCharsets.UTF_8);
  }

  private static RecordFormat format(String partitionKey, String sortKey) {
    return new RecordFormat(
        Optional.of(new KeyExpression(partitionKey)), Optional.of(new KeyExpression(sortKey)));
  }

  private static SinkRecord record(Object key, Object value) {
    return new SinkRecord("orders", 0, null, key, null, value, 0);
  }
}
