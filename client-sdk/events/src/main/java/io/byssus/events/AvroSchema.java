package io.byssus.events;

import com.google.protobuf.NullValue;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.io.Decoder;
import org.apache.avro.io.DecoderFactory;

/**
 * Reads Avro's binary encoding into JSON values. It uses Avro's decoder but not its datum readers,
 * which allocate whatever length a damaged record claims and load classes that a schema names.
 */
final class AvroSchema {
  private static final int MAX_DEPTH = 100;

  /** Nulls take no bytes, so a record's size does not limit its values. */
  private static final int MAX_VALUES = 2_000_000;

  private final int id;
  private final Schema schema;

  AvroSchema(int id, RegistryClient.Schema registered) {
    this.id = id;
    // Registries accept names and defaults that Avro refuses; neither affects the encoding.
    var parser = new Schema.Parser(NameValidator.NO_VALIDATION).setValidateDefaults(false);
    try {
      registered.references().values().stream().distinct().forEach(parser::parse);
      this.schema = parser.parse(registered.text());
    } catch (RuntimeException e) {
      throw new IllegalArgumentException("Avro schema " + id + " is invalid: " + e.getMessage(), e);
    }
  }

  Object read(byte[] payload, boolean exactDecimals) {
    if (schema.getType() == Schema.Type.BYTES) {
      // The registry's serializers write these without a length.
      return Base64.getEncoder().encodeToString(payload);
    }
    try {
      return new Reading(payload, exactDecimals).readAll();
    } catch (IOException
        | AvroRuntimeException
        | DateTimeException
        | ArithmeticException
        | UnsupportedOperationException e) {
      String reason = e instanceof EOFException ? "it ends too early" : e.getMessage();
      throw new IllegalArgumentException("it does not match Avro schema " + id + ": " + reason, e);
    }
  }

  private final class Reading {
    private final ByteArrayInputStream bytes;
    private final Decoder in;
    private final boolean exactDecimals;
    private int values;

    Reading(byte[] payload, boolean exactDecimals) {
      this.bytes = new ByteArrayInputStream(payload);
      this.in = DecoderFactory.get().directBinaryDecoder(bytes, null);
      this.exactDecimals = exactDecimals;
    }

    Object readAll() throws IOException {
      Object value = read(schema, 0);
      // Some producers pad with zeros. Anything else means that the schema is the wrong one.
      while (bytes.available() > 0) {
        if (bytes.read() != 0) {
          throw new IOException("there is more data after the value");
        }
      }
      return value;
    }

    private Object read(Schema type, int depth) throws IOException {
      if (depth == MAX_DEPTH || ++values > MAX_VALUES) {
        throw new IOException("it has more than 100 levels of nesting or more than 2000000 values");
      }
      return switch (type.getType()) {
        case RECORD -> {
          Map<String, Object> fields = new LinkedHashMap<>();
          for (Schema.Field field : type.getFields()) {
            fields.put(field.name(), read(field.schema(), depth + 1));
          }
          yield fields;
        }
        case ARRAY -> {
          List<Object> items = new ArrayList<>();
          for (long block = in.readArrayStart(); block != 0; block = in.arrayNext()) {
            for (long i = 0; i < block; i++) {
              items.add(read(type.getElementType(), depth + 1));
            }
          }
          yield items;
        }
        case MAP -> {
          Map<String, Object> entries = new LinkedHashMap<>();
          for (long block = in.readMapStart(); block != 0; block = in.mapNext()) {
            for (long i = 0; i < block; i++) {
              entries.put(readText(), read(type.getValueType(), depth + 1));
            }
          }
          yield entries;
        }
        case UNION -> read(choose(type.getTypes(), in.readIndex()), depth);
        case ENUM -> choose(type.getEnumSymbols(), in.readEnum());
        case STRING -> readText();
        case BYTES -> binary(readBytes(in.readLong()), type.getLogicalType());
        case FIXED -> binary(readBytes(type.getFixedSize()), type.getLogicalType());
        case INT -> number(in.readInt(), type.getLogicalType());
        case LONG -> number(in.readLong(), type.getLogicalType());
        case FLOAT -> Floats.widen(in.readFloat());
        case DOUBLE -> in.readDouble();
        case BOOLEAN -> in.readBoolean();
        case NULL -> NullValue.NULL_VALUE;
      };
    }

    private String readText() throws IOException {
      return new String(readBytes(in.readLong()), StandardCharsets.UTF_8);
    }

    private byte[] readBytes(long length) throws IOException {
      if (length < 0 || length > bytes.available()) {
        throw new EOFException();
      }
      return bytes.readNBytes((int) length);
    }

    private Object binary(byte[] value, LogicalType meaning) {
      if (meaning instanceof LogicalTypes.Decimal decimal) {
        return Decimals.of(value, decimal.getScale(), exactDecimals);
      }
      if (meaning != null && meaning.getName().equals("uuid")) {
        ByteBuffer halves = ByteBuffer.wrap(value);
        return new UUID(halves.getLong(), halves.getLong()).toString();
      }
      return Base64.getEncoder().encodeToString(value);
    }
  }

  private static <T> T choose(List<T> choices, int index) throws IOException {
    if (index < 0 || index >= choices.size()) {
      throw new IOException("a union or enum has no member with the index " + index);
    }
    return choices.get(index);
  }

  private static Object number(long value, LogicalType meaning) {
    return switch (meaning == null ? "" : meaning.getName()) {
      case "timestamp-millis" -> time(value, ChronoUnit.MILLIS).toString();
      case "timestamp-micros" -> time(value, ChronoUnit.MICROS).toString();
      case "timestamp-nanos" -> time(value, ChronoUnit.NANOS).toString();
      case "local-timestamp-millis" -> localTime(value, ChronoUnit.MILLIS);
      case "local-timestamp-micros" -> localTime(value, ChronoUnit.MICROS);
      case "local-timestamp-nanos" -> localTime(value, ChronoUnit.NANOS);
      case "date" -> LocalDate.ofEpochDay(value).toString();
      case "time-millis" -> timeOfDay(value, ChronoUnit.MILLIS);
      case "time-micros" -> timeOfDay(value, ChronoUnit.MICROS);
      default -> value;
    };
  }

  private static Instant time(long value, ChronoUnit unit) {
    return Instant.EPOCH.plus(value, unit);
  }

  private static String localTime(long value, ChronoUnit unit) {
    return DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(
        LocalDateTime.ofInstant(time(value, unit), ZoneOffset.UTC));
  }

  private static String timeOfDay(long value, ChronoUnit unit) {
    return DateTimeFormatter.ISO_LOCAL_TIME.format(LocalTime.MIDNIGHT.plus(value, unit));
  }
}
