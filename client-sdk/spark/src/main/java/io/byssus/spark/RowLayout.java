package io.byssus.spark;

import static org.apache.spark.sql.functions.array;
import static org.apache.spark.sql.functions.array_compact;
import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.try_element_at;
import static org.apache.spark.sql.functions.try_to_binary;
import static org.apache.spark.sql.functions.when;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.DataType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maps the fields of JSON rows to typed columns. A column outlasts its field. */
final class RowLayout {
  private static final Logger log = LoggerFactory.getLogger(RowLayout.class);
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int MAX_COLUMNS = 2_000;

  /** The job's own columns, and Iceberg's metadata columns. */
  private static final Pattern RESERVED =
      Pattern.compile(
          "byssus_(key|row|unreadable|position)|_(file|pos|deleted|spec_id|partition|row_id|last_updated_sequence_number)|");

  private final Map<String, Field> fields = new LinkedHashMap<>();
  private final Map<String, String> userTypes;

  /**
   * A column.
   *
   * @param declared its type in the database; empty if there is none
   * @param inferred the type of its JSON values so far
   */
  private record Field(String column, String declared, String inferred) {
    String widerType(FieldType added) {
      return FieldType.parse(inferred).wider(added).sql();
    }
  }

  /** Restores the result of {@link #toJson}. The user's types take precedence over all others. */
  RowLayout(String json, Map<String, String> userTypes) {
    this.userTypes = userTypes;
    try {
      for (JsonNode each : JSON.readTree(json)) {
        fields.put(
            each.get(0).asText(),
            new Field(each.get(1).asText(), each.get(2).asText(), each.get(3).asText()));
      }
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(
          "the stored columns are damaged; drop the table to load it again", e);
    }
  }

  String toJson() {
    ArrayNode all = JSON.createArrayNode();
    fields.forEach(
        (name, field) ->
            all.addArray().add(name).add(field.column).add(field.declared).add(field.inferred));
    return all.toString();
  }

  boolean hasAll(Set<String> names) {
    return fields.keySet().containsAll(names);
  }

  void declare(String name, String type) {
    update(name, field -> new Field(field.column, type, field.inferred));
  }

  /**
   * Widens the inferred types for new rows.
   *
   * @param stored reads the types of the existing rows. It is called only if a column of numbers
   *     changes its type, because the new type must also hold their digits
   */
  void infer(Map<String, FieldType> added, Supplier<Map<String, FieldType>> stored) {
    Map<String, FieldType> existing =
        added.entrySet().stream().anyMatch(each -> changesNumbers(each.getKey(), each.getValue()))
            ? stored.get()
            : Map.of();
    added.forEach(
        (name, type) -> {
          FieldType all =
              changesNumbers(name, type)
                  ? type.wider(existing.getOrDefault(name, FieldType.NULL))
                  : type;
          update(name, field -> new Field(field.column, field.declared, field.widerType(all)));
        });
  }

  private boolean changesNumbers(String name, FieldType added) {
    Field field = fields.get(name);
    return field != null
        && field.declared.isEmpty()
        && added.isNumber()
        && FieldType.parse(field.inferred).isNumber()
        && !field.widerType(added).equals(field.inferred);
  }

  boolean hasNameClash() {
    return fields.values().stream().anyMatch(field -> field.column.endsWith("_"));
  }

  /**
   * Narrows the inferred types to those of the rows that exist. A field takes over the column of a
   * vanished one that has its name in another letter case. Returns whether a column has changed.
   *
   * @param rebuilt if false, undeclared fields stay as they are, because their earlier values can
   *     return
   */
  boolean narrow(Map<String, FieldType> present, boolean rebuilt) {
    String before = toJson();
    present.forEach(
        (name, type) -> {
          Field field = fields.get(name);
          if (field == null || (field.declared.isEmpty() && !rebuilt)) {
            return;
          }
          String column =
              fields.keySet().stream()
                  .filter(
                      old ->
                          !present.containsKey(old)
                              && fields.get(old).column.equalsIgnoreCase(plainName(name)))
                  .findFirst()
                  .map(fields::remove)
                  .orElse(field)
                  .column;
          boolean inferred =
              field.declared.isEmpty()
                  && !userTypes.containsKey(name)
                  && !type.equals(FieldType.NULL);
          fields.put(
              name, new Field(column, field.declared, inferred ? type.sql() : field.inferred));
        });
    return !toJson().equals(before);
  }

  private static String plainName(String field) {
    return field.replaceAll("[^\\p{L}\\p{N}]", "_");
  }

  private void update(String name, UnaryOperator<Field> change) {
    if (fields.containsKey(name) || fields.size() < MAX_COLUMNS) {
      fields.put(
          name,
          change.apply(
              fields.containsKey(name)
                  ? fields.get(name)
                  : new Field(freeName(name), "", FieldType.NULL.sql())));
    } else {
      log.warn(
          "Field {} is only in byssus_row, because its table has {} columns", name, MAX_COLUMNS);
    }
  }

  /** Spark ignores the case of names, and Iceberg reads a dot as a path. */
  private String freeName(String field) {
    String name = plainName(field);
    while (RESERVED.matcher(name.toLowerCase(Locale.ROOT)).matches()
        || fields.values().stream().map(Field::column).anyMatch(name::equalsIgnoreCase)) {
      name += "_";
    }
    return name;
  }

  /** Adds the typed columns and {@code byssus_unreadable} to rows with the job's other columns. */
  Dataset<Row> expand(Dataset<Row> rows) {
    List<Column> columns = new ArrayList<>();
    List<Column> unreadable = new ArrayList<>(List.of(when(col("byssus_row").isNull(), "*")));
    userTypes.keySet().stream()
        .filter(name -> !fields.containsKey(name))
        .forEach(
            name ->
                log.warn(
                    "Option columns names {}, which is not among the fields {}",
                    name,
                    fields.keySet()));
    fields.forEach(
        (name, field) -> {
          String own =
              field.declared.isEmpty()
                  ? field.inferred.replace(FieldType.NULL.sql(), "string")
                  : field.declared;
          Column text = try_element_at(col("texts"), lit(name));
          Column value = convert(text, DataType.fromDDL(userTypes.getOrDefault(name, own)));
          columns.add(value.as(field.column));
          unreadable.add(
              when(
                  functions.map_contains_key(col("texts"), name).and(value.isNull()),
                  field.column));
        });
    columns.addAll(
        List.of(
            col("byssus_key"),
            col("byssus_row"),
            col("byssus_position"),
            array_compact(array(unreadable.toArray(Column[]::new)))
                .cast("array<string>")
                .as("byssus_unreadable")));
    var parse =
        functions.udf(
            (UDF1<String, Map<String, String>>) JsonFields::values,
            DataType.fromDDL("map<string,string>"));
    return rows.withColumn("texts", parse.apply(col("byssus_row")))
        .select(columns.toArray(Column[]::new));
  }

  private static Column convert(Column text, DataType type) {
    return switch (type.typeName()) {
      case "binary" -> try_to_binary(text, lit("base64"));
      case "array", "struct", "map" -> functions.from_json(text, type);
      // A cast would ignore the era.
      case "date", "timestamp", "timestamp_ntz" ->
          when(functions.not(text.endsWith(" BC")), text.try_cast(type));
      default -> text.try_cast(type);
    };
  }
}
