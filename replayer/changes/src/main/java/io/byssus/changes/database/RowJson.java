package io.byssus.changes.database;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/** Writes the JSON objects of keys, rows and changes. */
public final class RowJson {
  /** Replaces the value of a masked column. */
  public static final String MASK = "***";

  private static final JsonFactory JSON = new JsonFactory();

  /** The fields of an object. */
  public interface Fields {
    /** Writes names and values. */
    void write(JsonGenerator json) throws IOException;
  }

  private RowJson() {}

  /** Returns the names of an object's fields, in order. */
  public static List<String> names(byte[] object) throws IOException {
    List<String> names = new ArrayList<>();
    try (JsonParser json = JSON.createParser(object)) {
      json.nextToken();
      for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
        names.add(name);
        json.nextToken();
        json.skipChildren();
      }
    }
    return names;
  }

  /** Returns an object in UTF-8. */
  public static byte[] object(Fields fields) {
    var bytes = new ByteArrayOutputStream(256);
    try (JsonGenerator json = JSON.createGenerator(bytes)) {
      json.writeStartObject();
      fields.write(json);
      json.writeEndObject();
    } catch (IOException e) {
      throw new UncheckedIOException("failed to write to an in-memory buffer", e);
    }
    return bytes.toByteArray();
  }
}
