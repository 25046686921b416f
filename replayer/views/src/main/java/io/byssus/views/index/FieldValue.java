package io.byssus.views.index;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;

/**
 * The value of a document's field. A number keeps all its digits.
 *
 * @param token the JSON type
 * @param text the content of a string, or the JSON text of another scalar
 */
record FieldValue(JsonToken token, String text) {
  /** The size of a document is the only limit, so that none can stop the indexer. */
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(Integer.MAX_VALUE)
                  .maxNumberLength(Integer.MAX_VALUE)
                  .maxNameLength(Integer.MAX_VALUE)
                  .build())
          .build();

  /** Reads a field; empty if it is missing or null. */
  static Optional<FieldValue> read(byte[] document, List<String> path) {
    try (JsonParser json = JSON.createParser(document)) {
      json.nextToken();
      for (String name : path) {
        if (!enter(json, name)) {
          return Optional.empty();
        }
      }
      return json.currentToken() == JsonToken.VALUE_NULL
          ? Optional.empty()
          : Optional.of(new FieldValue(json.currentToken(), json.getText()));
    } catch (IOException e) {
      throw new UncheckedIOException("a document of the view is not valid JSON", e);
    }
  }

  /** Moves from the start of an object to the value of one of its fields. */
  private static boolean enter(JsonParser json, String name) throws IOException {
    if (json.currentToken() != JsonToken.START_OBJECT) {
      return false;
    }
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      boolean found = json.currentName().equals(name);
      json.nextToken();
      if (found) {
        return true;
      }
      json.skipChildren();
    }
    return false;
  }

  /** Whether a key can hold it. UTF-8 cannot represent an unpaired surrogate. */
  boolean isScalar() {
    for (int i = 0; i < text.length(); ) {
      int codePoint = text.codePointAt(i);
      if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
        return false;
      }
      i += Character.charCount(codePoint);
    }
    return token.isScalarValue();
  }
}
