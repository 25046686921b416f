package io.byssus.events;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.NullValue;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Messages as the values that CEL and JSON know: fields by the names that they have in the {@code
 * .proto} file, numbers as {@code Long}, {@code BigInteger} and {@code Double}, enums by name,
 * bytes in Base64. A field with presence is left out if it is unset; others have their default.
 */
public final class ProtobufValues {
  private final boolean exactDecimals;

  ProtobufValues(boolean exactDecimals) {
    this.exactDecimals = exactDecimals;
  }

  /**
   * Converts a message.
   *
   * @param exactDecimals whether a decimal with a fraction is a {@code BigDecimal}
   * @throws IllegalArgumentException if it holds a time that is out of range
   */
  public static Map<String, Object> of(Message message, boolean exactDecimals) {
    return new ProtobufValues(exactDecimals).read(message);
  }

  Map<String, Object> read(Message message) {
    Map<String, Object> fields = new LinkedHashMap<>();
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      if (field.isRepeated() || !field.hasPresence() || message.hasField(field)) {
        fields.put(field.getName(), field(message, field));
      }
    }
    return fields;
  }

  private Object field(Message message, FieldDescriptor field) {
    if (!field.isRepeated()) {
      return value(field, message.getField(field));
    }
    List<?> items = (List<?>) message.getField(field);
    if (field.isMapField()) {
      Map<String, Object> map = new LinkedHashMap<>();
      for (Object item : items) {
        Message entry = (Message) item;
        map.put(
            String.valueOf(field(entry, field.getMessageType().findFieldByNumber(1))),
            field(entry, field.getMessageType().findFieldByNumber(2)));
      }
      return map;
    }
    List<Object> list = new ArrayList<>();
    items.forEach(item -> list.add(value(field, item)));
    return list;
  }

  private Object value(FieldDescriptor field, Object value) {
    return switch (field.getJavaType()) {
      case INT ->
          isUnsigned(field)
              ? (Object) Integer.toUnsignedLong((Integer) value)
              : (Object) ((Integer) value).longValue();
      case LONG ->
          isUnsigned(field) && (Long) value < 0
              ? (Object) new BigInteger(Long.toUnsignedString((Long) value))
              : value;
      case FLOAT -> Floats.widen((Float) value);
      case BYTE_STRING -> Base64.getEncoder().encodeToString(((ByteString) value).toByteArray());
      case ENUM -> ((EnumValueDescriptor) value).getName();
      case MESSAGE -> message((Message) value);
      case DOUBLE, BOOLEAN, STRING -> value;
    };
  }

  private static boolean isUnsigned(FieldDescriptor field) {
    return switch (field.getType()) {
      case UINT32, FIXED32, UINT64, FIXED64 -> true;
      default -> false;
    };
  }

  /** What Protobuf writes in a form of its own as JSON has it here, too. */
  private Object message(Message value) {
    return switch (value.getDescriptorForType().getFullName()) {
      case "google.protobuf.Timestamp" -> time(number(value, 1), number(value, 2));
      case "confluent.type.Decimal" ->
          Decimals.of(
              ((ByteString) value.getField(value.getDescriptorForType().findFieldByNumber(1)))
                  .toByteArray(),
              (int) number(value, 3),
              exactDecimals);
      case "google.protobuf.Duration" ->
          Duration.ofSeconds(number(value, 1), number(value, 2)).toString();
      case "google.protobuf.DoubleValue",
          "google.protobuf.FloatValue",
          "google.protobuf.Int64Value",
          "google.protobuf.UInt64Value",
          "google.protobuf.Int32Value",
          "google.protobuf.UInt32Value",
          "google.protobuf.BoolValue",
          "google.protobuf.StringValue",
          "google.protobuf.BytesValue",
          "google.protobuf.ListValue",
          "google.protobuf.Struct" ->
          field(value, value.getDescriptorForType().findFieldByNumber(1));
      case "google.protobuf.Value" ->
          value.getAllFields().entrySet().stream()
              .filter(set -> !set.getKey().getName().equals("null_value"))
              .map(set -> value(set.getKey(), set.getValue()))
              .findFirst()
              .orElse(NullValue.NULL_VALUE);
      default -> read(value);
    };
  }

  private static long number(Message message, int field) {
    return ((Number) message.getField(message.getDescriptorForType().findFieldByNumber(field)))
        .longValue();
  }

  private static String time(long seconds, long nanos) {
    try {
      return Instant.ofEpochSecond(seconds, nanos).toString();
    } catch (DateTimeException | ArithmeticException e) {
      throw new IllegalArgumentException(
          "it has a timestamp that is out of range: " + seconds + " s", e);
    }
  }
}
