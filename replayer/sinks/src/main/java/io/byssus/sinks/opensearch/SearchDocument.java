package io.byssus.sinks.opensearch;

import static io.byssus.tables.LargeValues.UNLIMITED_JSON;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import io.byssus.model.ErrorValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Converts a row to the document that is indexed. A field has one type in a mapping, so an {@link
 * ErrorValue} would be rejected, or make the index reject the field's later values. Each one is
 * therefore null, and the field {@link #UNREADABLE} lists their paths.
 */
final class SearchDocument {
  static final String UNREADABLE = "byssus_unreadable";

  /** The path of the whole row. */
  private static final String ALL = "*";

  private SearchDocument() {}

  static ByteString of(ByteString row) {
    if (!ErrorValue.occursIn(row)) {
      return row;
    }
    byte[] json = row.toByteArray();
    ByteString.Output document = ByteString.newOutput();
    try (JsonParser in = UNLIMITED_JSON.createParser(json);
        JsonGenerator out = UNLIMITED_JSON.createGenerator(document)) {
      Set<Long> errors = errorOffsets(json);
      in.nextToken();
      out.writeStartObject();
      Set<String> paths = errors.contains(offset(in)) ? Set.of(ALL) : copyMembers(in, out, errors);
      out.writeFieldName(UNREADABLE);
      out.writeArray(paths.toArray(String[]::new), 0, paths.size());
      out.writeEndObject();
    } catch (IOException e) {
      throw new UncheckedIOException("a row is not a JSON object", e);
    }
    return document.toByteString();
  }

  /** Where the objects that are error values begin. */
  private static Set<Long> errorOffsets(byte[] json) throws IOException {
    Set<Long> errors = new HashSet<>();
    Deque<Long> objects = new ArrayDeque<>();
    try (JsonParser in = UNLIMITED_JSON.createParser(json)) {
      for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
        if ((token == JsonToken.START_OBJECT || token == JsonToken.VALUE_STRING)
            && ErrorValue.FIELD.equals(in.currentName())) {
          errors.add(objects.element());
        }
        if (token == JsonToken.START_OBJECT) {
          objects.push(offset(in));
        } else if (token == JsonToken.END_OBJECT) {
          objects.pop();
        }
      }
    }
    return errors;
  }

  /** Returns the paths of the error values. Numbers keep their digits. */
  private static Set<String> copyMembers(JsonParser in, JsonGenerator out, Set<Long> errors)
      throws IOException {
    Set<String> paths = new LinkedHashSet<>();
    for (JsonToken token = in.nextToken();
        !in.getParsingContext().inRoot();
        token = in.nextToken()) {
      if (token == JsonToken.START_OBJECT && errors.contains(offset(in))) {
        paths.add(path(in.skipChildren()));
        out.writeNull();
      } else if (token.isNumeric()) {
        out.writeNumber(in.getText());
      } else {
        out.copyCurrentEvent(in);
      }
    }
    return paths;
  }

  /** As in a mapping, the elements of a list have the list's path. */
  private static String path(JsonParser in) {
    Deque<String> names = new ArrayDeque<>();
    for (var level = in.getParsingContext(); level != null; level = level.getParent()) {
      if (level.inObject()) {
        names.addFirst(level.getCurrentName());
      }
    }
    return String.join(".", names);
  }

  private static long offset(JsonParser in) {
    return in.currentTokenLocation().getByteOffset();
  }
}
