package io.byssus.spark;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.byssus.model.ErrorValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.spark.api.java.function.MapPartitionsFunction;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.types.StructType;

/** Reads the JSON of keys and rows. */
final class JsonFields {
  private static final JsonFactory JSON = new JsonFactory();
  private static final int MAX_FIELDS = 5_000;

  private JsonFields() {}

  /**
   * The values of an object or array as text, so that a key keeps its identity if its columns are
   * renamed or widened.
   */
  static String[] texts(String json) {
    List<String> texts = new ArrayList<>();
    try (JsonParser parser = JSON.createParser(json)) {
      for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
        if (token.isScalarValue()) {
          texts.add(parser.getText());
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return texts.toArray(String[]::new);
  }

  /**
   * The text of each field that is not null. Unlike Spark's {@code from_json}, it keeps every
   * digit. A field that contains an {@link ErrorValue} is a key without a text.
   */
  static Map<String, String> values(String json) throws IOException {
    Map<String, String> values = new HashMap<>();
    try (JsonParser parser = JSON.createParser((json == null ? "{}" : json).toCharArray())) {
      parser.nextToken();
      for (String field = parser.nextFieldName(); field != null; field = parser.nextFieldName()) {
        JsonToken token = parser.nextToken();
        if (token.isStructStart()) {
          String text = structure(parser, json);
          values.put(field, hasError(text) ? null : text);
        } else if (token != JsonToken.VALUE_NULL) {
          values.put(field, parser.getText());
        }
      }
    }
    return values;
  }

  /** Skips an object or array, and returns its text. */
  private static String structure(JsonParser parser, String json) throws IOException {
    int from = (int) parser.currentTokenLocation().getCharOffset();
    parser.skipChildren();
    return json.substring(from, (int) parser.currentLocation().getCharOffset());
  }

  private static boolean hasError(String json) {
    return ErrorValue.occursIn(json.getBytes(UTF_8));
  }

  /** The fields of a column of JSON objects, with the types of their values. */
  static Map<String, FieldType> fields(Dataset<Row> objects) {
    Map<String, FieldType> fields = new LinkedHashMap<>();
    objects
        .mapPartitions(
            (MapPartitionsFunction<Row, Row>) JsonFields::fieldsOfPartition,
            Encoders.row(
                StructType.fromDDL("field string, type struct<" + FieldType.COLUMNS + ">")))
        .collectAsList()
        .forEach(
            row ->
                fields.merge(
                    row.getString(0), FieldType.fromRow(row.getStruct(1)), FieldType::wider));
    return fields;
  }

  private static Iterator<Row> fieldsOfPartition(Iterator<Row> objects) throws IOException {
    Map<String, FieldType> fields = new LinkedHashMap<>();
    while (objects.hasNext()) {
      String json = objects.next().getString(0);
      try (JsonParser parser = JSON.createParser(json.toCharArray())) {
        parser.nextToken();
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
          String field = parser.currentName();
          parser.nextToken();
          FieldType type = FieldType.of(parser);
          if (parser.currentToken().isStructStart() && hasError(structure(parser, json))) {
            type = FieldType.NULL;
          }
          if (fields.size() < MAX_FIELDS || fields.containsKey(field)) {
            fields.merge(field, type, FieldType::wider);
          }
        }
      }
    }
    return fields.entrySet().stream()
        .map(each -> RowFactory.create(each.getKey(), each.getValue().toRow()))
        .iterator();
  }
}
