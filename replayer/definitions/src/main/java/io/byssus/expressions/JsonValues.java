package io.byssus.expressions;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.common.primitives.UnsignedLong;
import com.google.protobuf.NullValue;
import com.google.protobuf.Timestamp;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * JSON as the values that CEL computes with: maps, lists, texts, {@link JsonNumbers}, {@code
 * Boolean} and {@link NullValue}.
 */
public final class JsonValues {
  private static final JsonFactory JSON = new JsonFactory();

  /** The maximum number of nested levels that are read. */
  public static final int DEEPEST = 100;

  private JsonValues() {}

  /** A part of what is to be written that was written before, and so is known to be JSON. */
  public record Written(String json) {
    /**
     * Writes it.
     *
     * @throws IllegalArgumentException where JSON has nothing for it
     */
    public static Written of(Object value) {
      return new Written(new String(write(value), StandardCharsets.UTF_8));
    }
  }

  /**
   * Reads a JSON object.
   *
   * @throws IllegalArgumentException where it is none; the message names the place
   */
  public static Map<String, Object> readObject(byte[] json) {
    return readObject(json, 1, false);
  }

  /**
   * As {@link #readObject}, but no number is rounded: one with a fraction is a {@code BigDecimal}.
   * A number with an exponent is a double if that has all its digits.
   */
  public static Map<String, Object> readExact(byte[] json) {
    return readObject(json, 1, true);
  }

  /**
   * Reads a JSON object whose fields may be objects as deep as {@link #readObject} reads them.
   *
   * @throws IllegalArgumentException where it is none; the message names the place
   */
  public static Map<String, Object> readWrapped(byte[] json) {
    return readWrapped(json, false);
  }

  /** As {@link #readWrapped(byte[])}; if {@code exact}, with the numbers of {@link #readExact}. */
  public static Map<String, Object> readWrapped(byte[] json, boolean exact) {
    return readObject(json, 0, exact);
  }

  /**
   * Reads any JSON value.
   *
   * @throws IllegalArgumentException if it is none
   */
  public static Object read(byte[] json) {
    return read(json, false);
  }

  /** As {@link #read(byte[])}; if {@code exact}, with the numbers of {@link #readExact}. */
  public static Object read(byte[] json, boolean exact) {
    try (JsonParser parser = JSON.createParser(json)) {
      if (parser.nextToken() == null) {
        throw new IllegalArgumentException("it is not JSON: it is empty");
      }
      return value(parser, 0, exact);
    } catch (IOException e) {
      throw invalid(e);
    }
  }

  /** Whether a text has no unpaired surrogate, which JSON can escape but UTF-8 cannot encode. */
  public static boolean isUnicode(String text) {
    for (int i = 0; i < text.length(); ) {
      int codePoint = text.codePointAt(i);
      if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
        return false;
      }
      i += Character.charCount(codePoint);
    }
    return true;
  }

  private static IllegalArgumentException invalid(IOException e) {
    String reason =
        String.valueOf(e.getMessage())
            .lines()
            .findFirst()
            .orElse("")
            // Jackson's advice is about its own options.
            .replaceFirst("(: enable `| \\(not recognized as| \\(start marker at).*", "");
    return new IllegalArgumentException("it is not JSON: " + reason, e);
  }

  private static Map<String, Object> readObject(byte[] json, int depth, boolean exact) {
    try (JsonParser parser = JSON.createParser(json)) {
      JsonToken first = parser.nextToken();
      if (first == JsonToken.START_ARRAY) {
        throw new IllegalArgumentException("it is a JSON array; expected a single object");
      }
      if (first != JsonToken.START_OBJECT) {
        throw new IllegalArgumentException("it is not a JSON object");
      }
      Map<String, Object> object = object(parser, depth, exact);
      if (parser.nextToken() != null) {
        throw new IllegalArgumentException("there is more text after the JSON object");
      }
      return object;
    } catch (IOException e) {
      throw invalid(e);
    }
  }

  private static Map<String, Object> object(JsonParser parser, int depth, boolean exact)
      throws IOException {
    Map<String, Object> object = new LinkedHashMap<>();
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      String field = parser.currentName();
      parser.nextToken();
      object.put(field, value(parser, depth, exact));
    }
    return object;
  }

  private static Object value(JsonParser parser, int depth, boolean exact) throws IOException {
    if (depth == DEEPEST) {
      throw new IllegalArgumentException("it has more than " + DEEPEST + " levels of nesting");
    }
    return switch (parser.currentToken()) {
      case START_OBJECT -> object(parser, depth + 1, exact);
      case START_ARRAY -> {
        List<Object> list = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          list.add(value(parser, depth + 1, exact));
        }
        yield list;
      }
      case VALUE_NUMBER_INT ->
          parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER
              ? (Object) parser.getBigIntegerValue()
              : (Object) parser.getLongValue();
      case VALUE_NUMBER_FLOAT ->
          exact ? fraction(parser.getText()) : (Object) parser.getDoubleValue();
      case VALUE_TRUE -> true;
      case VALUE_FALSE -> false;
      case VALUE_NULL -> NullValue.NULL_VALUE;
      default -> parser.getText();
    };
  }

  private static Number fraction(String text) {
    if (text.indexOf('e') < 0 && text.indexOf('E') < 0) {
      var decimal = new BigDecimal(text);
      // Only a double has a negative zero.
      return decimal.signum() == 0 && text.charAt(0) == '-' ? (Number) (-0.0) : decimal;
    }
    Double rounded = Double.valueOf(text);
    if (rounded.isInfinite() || rounded == 0) {
      return rounded;
    }
    var decimal = new BigDecimal(text);
    return decimal.compareTo(JsonNumbers.exact(rounded)) == 0 ? rounded : decimal;
  }

  /**
   * Writes what an expression came to.
   *
   * @throws IllegalArgumentException where JSON has nothing for it
   */
  public static byte[] write(Object value) {
    var bytes = new ByteArrayOutputStream();
    try (JsonGenerator json = JSON.createGenerator(bytes)) {
      write(json, value);
    } catch (IOException e) {
      throw new UncheckedIOException("failed to write to an in-memory buffer", e);
    }
    return bytes.toByteArray();
  }

  private static void write(JsonGenerator json, Object value) throws IOException {
    switch (value) {
      case null -> json.writeNull();
      case MissingRow _ -> json.writeNull();
      case Written written -> json.writeRawValue(written.json());
      case Map<?, ?> map -> {
        json.writeStartObject();
        for (Map.Entry<?, ?> entry : map.entrySet()) {
          json.writeFieldName(String.valueOf(entry.getKey()));
          write(json, entry.getValue());
        }
        json.writeEndObject();
      }
      case Iterable<?> list -> {
        json.writeStartArray();
        for (Object item : list) {
          write(json, item);
        }
        json.writeEndArray();
      }
      case String _, QuotedNumber _, Instant _, Duration _ -> json.writeString(value.toString());
      case FloatOperand _ -> write(json, FloatOperand.unwrap(value));
      case Long number -> json.writeNumber(number);
      case BigInteger _, UnsignedLong _ -> json.writeNumber(value.toString());
      case BigDecimal decimal -> json.writeNumber(JsonNumbers.text(decimal));
      case Optional<?> optional -> write(json, optional.orElse(null));
      case Double _, Float _ -> {
        double number = ((Number) value).doubleValue();
        if (!Double.isFinite(number)) {
          throw new IllegalArgumentException("JSON cannot represent the number " + number);
        }
        json.writeNumber(number);
      }
      case Number number -> json.writeNumber(number.longValue());
      case Boolean flag -> json.writeBoolean(flag);
      case Timestamp time ->
          json.writeString(Instant.ofEpochSecond(time.getSeconds(), time.getNanos()).toString());
      case Object _ when JsonNumbers.isNull(value) -> json.writeNull();
      default ->
          throw new IllegalArgumentException(
              "JSON cannot represent a value of type " + value.getClass().getSimpleName());
    }
  }
}
