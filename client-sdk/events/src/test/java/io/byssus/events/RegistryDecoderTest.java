package io.byssus.events;

import static io.byssus.testkit.FakeSchemaRegistry.frame;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.TextFormat;
import io.byssus.testkit.FakeSchemaRegistry;
import io.byssus.testkit.RandomRuns;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecordBuilder;
import org.apache.avro.io.EncoderFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
class RegistryDecoderTest {
  private static final String STATE =
      "{\"type\":\"enum\",\"name\":\"shop.State\",\"symbols\":[\"NEW\",\"PAID\"]}";
  private static final String ITEM =
      """
      {"type":"record","name":"shop.Item","fields":[{"name":"state","type":"shop.State"}]}\
      """;
  private static final String ORDER =
      """
      {"type":"record","name":"shop.Order","fields":[
        {"name":"user","type":{"type":"string","java-class":"java.io.File"}},
        {"name":"id","type":"long"},
        {"name":"time","type":{"type":"long","logicalType":"timestamp-micros"}},
        {"name":"local","type":{"type":"long","logicalType":"local-timestamp-millis"}},
        {"name":"day","type":{"type":"int","logicalType":"date"}},
        {"name":"price","type":{"type":"bytes","logicalType":"decimal","precision":30,"scale":2}},
        {"name":"share","type":"float"},
        {"name":"coupon","type":["null","string"]},
        {"name":"note","type":["null","string"]},
        {"name":"state","type":"shop.State"},
        {"name":"items","type":{"type":"array","items":"shop.Item"}},
        {"name":"tags","type":{"type":"map","values":"boolean"}},
        {"name":"raw","type":"bytes"}]}\
      """;

  @AutoClose private final FakeSchemaRegistry registry = new FakeSchemaRegistry();
  private final RegistryDecoder decoder = decoder("", "");

  RegistryDecoderTest() throws IOException {}

  private RegistryDecoder decoder(String user, String password) {
    return new RegistryDecoder(new RegistryConfig(registry.url() + "/", user, password));
  }

  /** Written by Avro's own writer. */
  private byte[] avroOrder() throws IOException {
    var parser = new Schema.Parser();
    var paid = new GenericData.EnumSymbol(parser.parse(STATE), "PAID");
    Schema item = parser.parse(ITEM);
    Schema order = parser.parse(ORDER);
    GenericData.Record value =
        new GenericRecordBuilder(order)
            .set("user", "zoë")
            .set("id", Long.MAX_VALUE)
            .set("time", 1_795_341_600_000_001L)
            .set("local", 1_795_341_600_000L)
            .set("day", 20_779)
            .set("price", ByteBuffer.wrap(new BigInteger("-1234567890123456789050").toByteArray()))
            .set("share", 0.1f)
            .set("coupon", null)
            .set("note", "gift")
            .set("state", paid)
            .set("items", List.of(new GenericRecordBuilder(item).set("state", paid).build()))
            .set("tags", Map.of("new", true))
            .set("raw", ByteBuffer.wrap(new byte[] {1, 2}))
            .build();
    var bytes = new ByteArrayOutputStream();
    var encoder = EncoderFactory.get().blockingBinaryEncoder(bytes, null);
    new GenericDatumWriter<>(order).write(value, encoder);
    encoder.flush();
    registry.register("shop state", "AVRO", STATE, List.of());
    registry.register("shop/item", "AVRO", ITEM, List.of("shop state"));
    int id = registry.register("orders", "AVRO", ORDER, List.of("shop/item", "shop state"));
    return frame(id, bytes.toByteArray());
  }

  @Test
  void readsAvroWithReferencesAndLogicalTypes() throws IOException {
    byte[] order = avroOrder();
    assertEquals(
        """
        {"user":"zoë","id":9223372036854775807,"time":"2026-11-22T10:00:00.000001Z",\
        "local":"2026-11-22T10:00:00","day":"2026-11-22","price":-12345678901234567890.50,\
        "share":0.1,"coupon":null,"note":"gift","state":"PAID","items":[{"state":"PAID"}],\
        "tags":{"new":true},"raw":"AQI="}\
        """,
        decoder.toJson(order));
    assertEquals(
        -1.2345678901234567E19, ((Map<?, ?>) decoder.decode(order, null, false)).get("price"));
    assertEquals(3, registry.requests());
  }

  private int protobuf(String subject, String descriptor, String... references) throws IOException {
    byte[] file = TextFormat.parse(descriptor, FileDescriptorProto.class).toByteArray();
    return registry.register(
        subject, "PROTOBUF", Base64.getEncoder().encodeToString(file), List.of(references));
  }

  /** A registry names every file "default", and leaves type names as the author wrote them. */
  private int protobufOrder() throws IOException {
    protobuf(
        "shop/user.proto",
        """
        name: "default" package: "shop" syntax: "proto3"
        message_type { name: "User" field { name: "id" number: 1 type: TYPE_UINT64 } }
        """);
    return protobuf(
        "orders",
        """
        name: "default" package: "shop" syntax: "proto3"
        dependency: ["shop/user.proto", "google/protobuf/timestamp.proto", "google/type/date.proto",
          "confluent/meta.proto", "confluent/type/decimal.proto"]
        message_type { name: "First" field { name: "n" number: 1 type: TYPE_INT32 } }
        message_type {
          name: "Outer"
          field { name: "tags" number: 1 label: LABEL_REPEATED type_name: "TagsEntry" }
          nested_type {
            name: "TagsEntry" options { map_entry: true }
            field { name: "key" number: 1 type: TYPE_STRING }
            field { name: "value" number: 2 type: TYPE_STRING }
          }
          nested_type {
            name: "Order"
            field { name: "user" number: 1 type_name: "User" }
            field { name: "at" number: 2 type_name: "google.protobuf.Timestamp" }
            field { name: "day" number: 3 type_name: "google.type.Date" }
            field { name: "price" number: 4 type_name: "confluent.type.Decimal" }
          }
        }
        """,
        "shop/user.proto");
  }

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits.replace(" ", ""));
  }

  private byte[] nestedProtobufOrder() throws IOException {
    // The indexes [1, 0], then the four fields.
    return frame(
        protobufOrder(),
        hex("040200 0a0b08ffffffffffffffffff01 1202083c 1a0308ea0f 22080a0204e210041802"));
  }

  @Test
  void readsProtobufByItsMessageIndexes() throws IOException {
    assertEquals(
        """
        {"user":{"id":18446744073709551615},"at":"1970-01-01T00:01:00Z",\
        "day":{"year":2026,"month":0,"day":0},"price":12.50}\
        """,
        decoder.toJson(nestedProtobufOrder()));
    assertEquals("{\"n\":7}", decoder.toJson(frame(2, hex("00 0807"))));
    assertEquals("{\"n\":7}", decoder.toJson(frame(2, hex("0200 0807"))));
    assertBad(frame(2, hex("0208 0807")), "the schema has no message type with the index 4");
  }

  @Test
  void readsJsonWithAndWithoutAHeader() {
    byte[] json = "{\"a\":1.50}".getBytes(UTF_8);
    assertEquals("{\"a\":1.50}", decoder.toJson(json));
    assertEquals(0, registry.requests());
    assertEquals("{\"a\":1.50}", decoder.toJson(frame(registry.register("JSON", "{}"), json)));
  }

  private void assertBad(byte[] record, String reason) {
    String message =
        assertThrows(IllegalArgumentException.class, () -> decoder.toJson(record)).getMessage();
    assertTrue(message.contains(reason), message);
  }

  @Test
  void aBadRecordIsNotTheRegistrysFault() throws IOException {
    assertBad(frame(99, new byte[0]), "has no schema 99");
    assertBad(frame(99, new byte[0]), "has no schema 99");
    assertEquals(1, registry.requests());
    byte[] order = avroOrder();
    assertBad(Arrays.copyOf(order, order.length - 1), "it ends too early");
    assertBad(frame(registry.register("AVRO", "\"int\""), hex("0202")), "there is more data");
    assertBad(frame(registry.register("AVRO", "\"string\""), hex("feffffff0f")), "ends too early");
    String nulls = "{\"type\":\"array\",\"items\":\"null\"}";
    assertBad(frame(registry.register("AVRO", nulls), hex("feffffff07")), "2000000 values");
    assertBad(frame(registry.register("AVRO", "{"), new byte[0]), "is invalid");
  }

  @Test
  @Tag("random")
  void aDamagedRecordIsReadOrRejected() throws IOException {
    List<byte[]> records = List.of(avroOrder(), nestedProtobufOrder());
    int[] rejected = {0};
    int runs =
        RandomRuns.of("damaged records", 2_000, 500_000)
            .run(
                seed -> {
                  var random = new SplittableRandom(seed.value());
                  byte[] record = records.get(random.nextInt(2)).clone();
                  for (int i = random.nextInt(4); i >= 0; i--) {
                    record[random.nextInt(5, record.length)] = (byte) random.nextInt();
                  }
                  try {
                    assertTrue(decoder.toJson(record).startsWith("{"));
                  } catch (IllegalArgumentException bad) {
                    rejected[0]++;
                  }
                });
    assertTrue(runs < 100 || rejected[0] > runs / 10);
  }

  @ParameterizedTest
  @ValueSource(ints = {200, 302, 403, 404, 429, 500, 503})
  void aFailingRegistryIsAskedAgain(int status) {
    byte[] record = frame(registry.register("AVRO", "\"int\""), hex("02"));
    registry.failWith(status);
    assertThrows(RegistryUnavailableException.class, () -> decoder.prefetch(record, 0));
    assertThrows(RegistryUnavailableException.class, () -> decoder.toJson(record));
    registry.failWith(0);
    assertEquals("1", decoder.toJson(record));
  }

  @Test
  void onlyARecentRecordWaitsForASchemaThatTheRegistryLacks() {
    byte[] record = frame(1, hex("02"));
    assertFalse(decoder.prefetch(record, 100));
    assertFalse(decoder.prefetch(record, -100));
    registry.register("AVRO", "\"int\"");
    assertTrue(decoder.prefetch(record, 200));
    assertEquals("1", decoder.toJson(record));

    assertTrue(decoder.prefetch(frame(98, hex("02")), 30_000));
    assertTrue(decoder.prefetch(frame(99, hex("02")), Long.MIN_VALUE));
    assertTrue(decoder.prefetch(frame(registry.register("AVRO", "{"), hex("02")), 0));
    assertBad(frame(98, hex("02")), "has no schema 98");
  }

  @Test
  void cachedSchemasOutliveTheRegistry() {
    byte[] known = frame(registry.register("AVRO", "\"int\""), hex("02"));
    byte[] unknown = frame(registry.register("AVRO", "\"long\""), hex("02"));
    assertTrue(decoder.prefetch(known, 0));
    registry.close();
    assertEquals("1", decoder.toJson(known));
    assertThrows(RegistryUnavailableException.class, () -> decoder.toJson(unknown));
  }

  @Test
  void logsInWithoutRevealingThePassword() {
    registry.requireLogin("ada", "sésame");
    byte[] record = frame(registry.register("AVRO", "\"int\""), hex("02"));
    assertEquals("1", decoder("ada", "sésame").toJson(record));
    String message =
        assertThrows(
                RegistryUnavailableException.class, () -> decoder("ada", "wrong").toJson(record))
            .getMessage();
    assertTrue(message.endsWith("check the user and the password"), message);
    assertFalse(message.contains("wrong"), message);
    assertTrue(RegistryConfig.urlProblem("https://ada:secret@example.org").isPresent());
    assertTrue(RegistryConfig.urlProblem("example.org:8081").isPresent());
  }
}
