package io.byssus.signals.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.StructProto;
import com.google.protobuf.TextFormat;
import com.google.protobuf.TimestampProto;
import io.byssus.expressions.JsonValues;
import io.byssus.signals.spec.ProtobufType;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProtobufEventsTest {
  private static final String FILE =
      """
      name: "order.proto" package: "shop" syntax: "proto3"
      dependency: "google/protobuf/timestamp.proto" dependency: "google/protobuf/struct.proto"
      enum_type { name: "State" value { name: "OPEN" number: 0 } value { name: "PAID" number: 1 } }
      message_type {
        name: "Order"
        field { name: "id" number: 1 type: TYPE_UINT64 label: LABEL_OPTIONAL }
        field { name: "state" number: 2 type: TYPE_ENUM type_name: ".shop.State" label: LABEL_OPTIONAL }
        field { name: "placed" number: 3 type: TYPE_MESSAGE type_name: ".google.protobuf.Timestamp"
                label: LABEL_OPTIONAL }
        field { name: "items" number: 4 type: TYPE_MESSAGE type_name: ".shop.Order.Item" label: LABEL_REPEATED }
        field { name: "more" number: 5 type: TYPE_MESSAGE type_name: ".google.protobuf.Struct"
                label: LABEL_OPTIONAL }
        field { name: "hash" number: 6 type: TYPE_BYTES label: LABEL_OPTIONAL }
        nested_type {
          name: "Item"
          field { name: "price" number: 1 type: TYPE_FLOAT label: LABEL_OPTIONAL }
          field { name: "count" number: 2 type: TYPE_SINT32 label: LABEL_OPTIONAL }
        }
      }
      """;

  @TempDir private Path plugins;

  private Descriptor order() throws Exception {
    FileDescriptorProto file = TextFormat.parse(FILE, FileDescriptorProto.class);
    FileDescriptor[] imports = {TimestampProto.getDescriptor(), StructProto.getDescriptor()};
    FileDescriptorSet.Builder set = FileDescriptorSet.newBuilder().addFile(file);
    Files.write(plugins.resolve("alone.desc"), set.build().toByteArray());
    for (FileDescriptor one : imports) {
      set.addFile(one.toProto());
    }
    Files.write(plugins.resolve("shop.desc"), set.build().toByteArray());
    return FileDescriptor.buildFrom(file, imports).findMessageTypeByName("Order");
  }

  private ProtobufEvents events(String file, String message) {
    return new EventPlugins(Optional.of(plugins)).protobuf(new ProtobufType(file, message));
  }

  private static String json(ProtobufEvents events, DynamicMessage message) {
    return new String(
        JsonValues.write(events.read(message.toByteArray(), true)), StandardCharsets.UTF_8);
  }

  @Test
  void messagesAreReadAsJsonWouldBe() throws Exception {
    Descriptor order = order();
    DynamicMessage.Builder message = DynamicMessage.newBuilder(order);
    TextFormat.merge(
        """
        id: 18446744073709551615 state: PAID placed { seconds: 1700000000 nanos: 500000000 }
        items { price: 0.1 count: -2 } items { } hash: "abc"
        more { fields { key: "gift" value { bool_value: true } } }
        """,
        message);
    ProtobufEvents events = events("shop.desc", "shop.Order");
    assertEquals(
        "{\"id\":18446744073709551615,\"state\":\"PAID\",\"placed\":\"2023-11-14T22:13:20.500Z\","
            + "\"items\":[{\"price\":0.1,\"count\":-2},{\"price\":0.0,\"count\":0}],"
            + "\"more\":{\"gift\":true},\"hash\":\"YWJj\"}",
        json(events, message.build()));
    assertEquals(
        "{\"id\":0,\"state\":\"OPEN\",\"items\":[],\"hash\":\"\"}",
        json(events, DynamicMessage.getDefaultInstance(order)));
    assertThrows(IllegalArgumentException.class, () -> events.read(new byte[] {7}, true));
  }

  @Test
  void aDecimalIsExactOnRequest() throws Exception {
    var file =
        TextFormat.parse(
            """
            name: "decimal.proto" package: "confluent.type" syntax: "proto3"
            message_type {
              name: "Decimal"
              field { name: "value" number: 1 type: TYPE_BYTES label: LABEL_OPTIONAL }
              field { name: "scale" number: 3 type: TYPE_INT32 label: LABEL_OPTIONAL }
            }
            message_type {
              name: "Payment"
              field { name: "amount" number: 1 type: TYPE_MESSAGE type_name: "Decimal" label: LABEL_OPTIONAL }
            }
            """,
            FileDescriptorProto.class);
    Files.write(
        plugins.resolve("pay.desc"),
        FileDescriptorSet.newBuilder().addFile(file).build().toByteArray());
    ProtobufEvents events = events("pay.desc", "confluent.type.Payment");
    byte[] payment = {0x0a, 5, 0x0a, 1, 10, 0x18, 2};
    assertEquals(new BigDecimal("0.10"), events.read(payment, true).get("amount"));
    assertEquals(0.1, events.read(payment, false).get("amount"));
  }

  @Test
  void whatIsMissingIsNamedWithTheNextStep() throws Exception {
    order();
    problem("--include_imports", "alone.desc", "shop.Order");
    problem("has no message type shop.Bill", "shop.desc", "shop.Bill");
    problem("on every replayer", "other.desc", "shop.Order");
  }

  private void problem(String expected, String file, String message) {
    String problem =
        assertThrows(IllegalArgumentException.class, () -> events(file, message)).getMessage();
    assertTrue(problem.contains(expected), problem);
  }
}
