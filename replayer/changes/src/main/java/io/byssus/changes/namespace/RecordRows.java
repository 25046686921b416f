package io.byssus.changes.namespace;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.google.common.base.Utf8;
import io.byssus.changes.database.Row;
import io.byssus.client.Key;
import io.byssus.client.StoredRecord;
import io.byssus.expressions.JsonValues;
import io.byssus.keys.KeyExpression;
import io.byssus.keys.RowKey;
import io.byssus.tables.TableRecord;
import io.byssus.tables.namespace.NamespaceOrigin;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Converts records to rows. The fields of a JSON object become columns, in their order and with the
 * digits of their numbers. Every other value is one column with its exact bytes. So is an object
 * that a consumer could misread or fail to parse, because one such row would stop its topic.
 */
final class RecordRows {
  private static final int MAX_DEPTH = 100;
  private static final int MAX_NUMBER_LENGTH = 500;
  private static final int MAX_NAME_LENGTH = 10_000;

  private static final Set<String> RESERVED =
      Set.of(
          KeyExpression.PARTITION_KEY,
          KeyExpression.SORT_KEY,
          NamespaceOrigin.VERSION,
          NamespaceOrigin.EXPIRES,
          NamespaceOrigin.VALUE,
          NamespaceOrigin.VALUE_BASE64,
          TableRecord.TooLarge.FIELD);

  private static final JsonFactory JSON =
      JsonFactory.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .streamReadConstraints(StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
          .build();

  private RecordRows() {}

  /** Writes fields, and returns false if it cannot. */
  private interface Fields {
    boolean write(JsonGenerator json) throws IOException;
  }

  /** The texts of the key columns. */
  static List<String> columns(Key key) {
    return List.of(KeyText.of(key.partitionKey()), KeyText.of(key.sortKey()));
  }

  static Row deleted(Key key) {
    List<String> texts = columns(key);
    return new Row(RowKey.of(texts), object(texts, json -> true), null);
  }

  static Row of(StoredRecord record) {
    return of(record.key(), record.value(), record.version(), record.expires());
  }

  static Row of(Key key, byte[] value, long version, Optional<Instant> expires) {
    List<String> texts = columns(key);
    Fields metadata =
        json -> {
          json.writeStringField(NamespaceOrigin.VERSION, Long.toUnsignedString(version));
          if (expires.isPresent()) {
            json.writeNumberField(NamespaceOrigin.EXPIRES, expires.get().toEpochMilli());
          }
          return true;
        };
    String text = Utf8.isWellFormed(value) ? new String(value, StandardCharsets.UTF_8) : null;
    byte[] row = null;
    if (text != null && text.stripLeading().startsWith("{")) {
      row = object(texts, json -> metadata.write(json) && copyFields(text, json));
    }
    if (row == null) {
      row = object(texts, json -> metadata.write(json) && writeValue(value, text, json));
    }
    return new Row(RowKey.of(texts), object(texts, json -> true), row);
  }

  private static boolean writeValue(byte[] value, String text, JsonGenerator json)
      throws IOException {
    if (text == null) {
      json.writeStringField(
          NamespaceOrigin.VALUE_BASE64, Base64.getEncoder().encodeToString(value));
    } else {
      json.writeStringField(NamespaceOrigin.VALUE, text);
    }
    return true;
  }

  private static boolean copyFields(String text, JsonGenerator json) throws IOException {
    try (JsonParser parser = JSON.createParser(text)) {
      parser.nextToken();
      for (JsonToken token = parser.nextToken();
          !parser.getParsingContext().inRoot();
          token = parser.nextToken()) {
        if (!isPortable(token, parser)) {
          return false;
        }
        if (token.isNumeric()) {
          json.writeNumber(parser.getText());
        } else {
          json.copyCurrentEvent(parser);
        }
      }
      return parser.nextToken() == null;
    } catch (JsonProcessingException e) {
      return false;
    }
  }

  private static boolean isPortable(JsonToken token, JsonParser parser) throws IOException {
    return switch (token) {
      case FIELD_NAME ->
          parser.getTextLength() <= MAX_NAME_LENGTH
              && JsonValues.isUnicode(parser.getText())
              && !(parser.getParsingContext().getParent().inRoot()
                  && RESERVED.contains(parser.getText()));
      case VALUE_STRING -> JsonValues.isUnicode(parser.getText());
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> parser.getTextLength() <= MAX_NUMBER_LENGTH;
      default -> true;
    };
  }

  /** Returns an object with the key columns and more fields; null if those cannot be written. */
  private static byte[] object(List<String> key, Fields more) {
    var bytes = new ByteArrayOutputStream(128);
    try (JsonGenerator json = JSON.createGenerator(bytes)) {
      json.writeStartObject();
      json.writeStringField(KeyExpression.PARTITION_KEY, key.get(0));
      json.writeStringField(KeyExpression.SORT_KEY, key.get(1));
      if (!more.write(json)) {
        return null;
      }
      json.writeEndObject();
    } catch (IOException e) {
      throw new UncheckedIOException("failed to write to an in-memory buffer", e);
    }
    return bytes.toByteArray();
  }
}
