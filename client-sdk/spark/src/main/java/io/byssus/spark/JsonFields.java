package io.byssus.spark;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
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
   * digit.
   */
  static Map<String, String> values(String json) throws IOException {
    Map<String, String> values = new HashMap<>();
    try (JsonParser parser = JSON.createParser((json == null ? "{}" : json).toCharArray())) {
      parser.nextToken();
      for (String field = parser.nextFieldName(); field != null; field = parser.nextFieldName()) {
        JsonToken token = parser.nextToken();
        if (token.isStructStart()) {
          int from = (int) parser.currentTokenLocation().getCharOffset();
          parser.skipChildren();
          values.put(field, json.substring(from, (int) parser.currentLocation().getCharOffset()));
        } else if (token != JsonToken.VALUE_NULL) {
          values.put(field, parser.getText());
        }
      }
    }
    return values;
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
      try (JsonParser parser = JSON.createParser(objects.next().getString(0))) {
        parser.nextToken();
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
          String field = parser.currentName();
          parser.nextToken();
          if (fields.size() < MAX_FIELDS || fields.containsKey(field)) {
            fields.merge(field, FieldType.of(parser), FieldType::wider);
          }
          parser.skipChildren();
        }
      }
    }
    return fields.entrySet().stream()
        .map(each -> RowFactory.create(each.getKey(), each.getValue().toRow()))
        .iterator();
  }
}
