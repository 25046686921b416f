package io.byssus.views.index;

import static io.byssus.tables.LargeValues.UNLIMITED_JSON;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import io.byssus.expressions.JsonValues;
import io.byssus.model.ErrorValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The value of a document's field. A number keeps all its digits.
 *
 * @param token the JSON type
 * @param text the content of a string, or the JSON text of another scalar
 */
record FieldValue(JsonToken token, String text) {

  /** Any field of an {@link ErrorValue}. Like that value itself, it is not a scalar. */
  private static final FieldValue UNKNOWN = new FieldValue(JsonToken.START_OBJECT, "");

  /** Reads a field; empty if it is missing or null. */
  static Optional<FieldValue> read(byte[] document, List<String> path) {
    try (JsonParser json = UNLIMITED_JSON.createParser(document)) {
      json.nextToken();
      return read(json, path);
    } catch (IOException e) {
      throw invalid(e);
    }
  }

  /**
   * Reads a field of each element of a list, which must exist.
   *
   * @param path from an element to the field
   * @param limit the maximum number of elements to read
   */
  @SuppressWarnings("ReferenceEquality")
  static List<Optional<FieldValue>> readEach(
      byte[] document, List<String> list, List<String> path, int limit) {
    try (JsonParser json = UNLIMITED_JSON.createParser(document)) {
      json.nextToken();
      read(json, list);
      JsonStreamContext elements = json.getParsingContext();
      List<Optional<FieldValue>> values = new ArrayList<>();
      while (values.size() < limit && json.nextToken() != JsonToken.END_ARRAY) {
        values.add(read(json, path));
        while (json.getParsingContext() != elements) {
          json.nextToken();
        }
      }
      return values;
    } catch (IOException e) {
      throw invalid(e);
    }
  }

  private static Optional<FieldValue> read(JsonParser json, List<String> path) throws IOException {
    for (String name : path) {
      Optional<String> member = enter(json, name);
      if (!member.equals(Optional.of(name))) {
        return member.map(error -> UNKNOWN);
      }
    }
    return json.currentToken() == JsonToken.VALUE_NULL
        ? Optional.empty()
        : Optional.of(new FieldValue(json.currentToken(), json.getText()));
  }

  private static UncheckedIOException invalid(IOException cause) {
    return new UncheckedIOException("a document of the view is not valid JSON", cause);
  }

  /**
   * Moves from the start of an object to the value of one of its fields, or to the member that
   * makes it an error value. Returns the name of that member; empty if there is neither.
   */
  private static Optional<String> enter(JsonParser json, String name) throws IOException {
    if (json.currentToken() != JsonToken.START_OBJECT) {
      return Optional.empty();
    }
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      String member = json.currentName();
      JsonToken value = json.nextToken();
      if (member.equals(name)
          || (member.equals(ErrorValue.FIELD)
              && (value == JsonToken.START_OBJECT || value == JsonToken.VALUE_STRING))) {
        return Optional.of(member);
      }
      json.skipChildren();
    }
    return Optional.empty();
  }

  /** Whether a key can hold it. UTF-8 cannot represent an unpaired surrogate. */
  boolean isScalar() {
    return JsonValues.isUnicode(text) && token.isScalarValue();
  }
}
