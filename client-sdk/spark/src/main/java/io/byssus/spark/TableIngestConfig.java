package io.byssus.spark;

import io.byssus.spark.namespaces.NamespaceOptions;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;

/**
 * The options of {@link TableIngest}.
 *
 * @param source the name of a change source, or {@code View/NAME}
 * @param tables patterns of captured tables; none for all
 * @param target the name of an Iceberg table, with placeholders
 * @param columns the users' types of columns, by the name of their option
 */
record TableIngestConfig(
    NamespaceOptions cluster,
    String source,
    List<String> tables,
    String target,
    Map<String, Map<String, String>> columns,
    Schedule schedule) {
  private static final String COLUMNS = "columns";

  static TableIngestConfig of(Map<String, String> options) {
    var given = new JobOptions(options);
    Map<String, Map<String, String>> columns = new HashMap<>();
    given
        .takeAll(name -> name.equals(COLUMNS) || name.startsWith(COLUMNS + "."))
        .forEach((name, list) -> columns.put(name, parseTypes(name, list)));
    var config =
        new TableIngestConfig(
            new NamespaceOptions(
                List.of(given.require("endpoints").split(",")),
                "",
                given.take("tls").orElse(""),
                given.take("tokenFile").orElse(""),
                given.take("callerName").orElse("")),
            given.require("source").replaceFirst("(?i)^ChangeSource/", ""),
            given
                .take("tables")
                .map(list -> List.of(list.strip().split(" *, *")))
                .orElse(List.of()),
            given.require("table"),
            columns,
            Schedule.of(given));
    given.refuseOthers();
    if (config.isView() && !config.source.matches("(?i)View/.+")) {
      throw new IllegalArgumentException(
          "option source must be the name of a change source, or View/NAME, got " + config.source);
    }
    if (config.target.replaceAll("\\{(database|table)}", "").matches(".*[{}$].*")) {
      throw new IllegalArgumentException(
          "option table can have only the placeholders {database} and {table}, got "
              + config.target);
    }
    return config;
  }

  private static Map<String, String> parseTypes(String option, String list) {
    Map<String, String> types = new LinkedHashMap<>();
    try {
      for (StructField field : StructType.fromDDL(list).fields()) {
        types.put(field.name(), field.dataType().sql());
      }
    } catch (Exception e) {
      // Spark throws a checked exception that it does not declare.
      throw new IllegalArgumentException(
          "option "
              + option
              + " must be a list such as 'total decimal(10,2), placed timestamp', got "
              + list,
          e);
    }
    return types;
  }

  boolean isView() {
    return source.contains("/");
  }

  /** The types that the user has set for a table's fields. */
  Map<String, String> types(String table) {
    Map<String, String> types = new HashMap<>(columns.getOrDefault(COLUMNS, Map.of()));
    types.putAll(columns.getOrDefault(COLUMNS + "." + table, Map.of()));
    return types;
  }

  /** The Iceberg table of a source table's current rows. */
  String targetOf(String table) {
    String[] parts = table.split(isView() ? "/" : "\\.", 2);
    return target
        .replace("{database}", identifier(parts[0]))
        .replace("{table}", identifier(parts[1]));
  }

  /** The options with types for a table that is not among these. */
  List<String> unusedOptions(List<String> loaded) {
    return columns.keySet().stream()
        .filter(
            name -> !name.equals(COLUMNS) && !loaded.contains(name.substring(COLUMNS.length() + 1)))
        .toList();
  }

  private static String identifier(String name) {
    return name.replaceAll("[^\\p{L}\\p{N}]", "_").toLowerCase(Locale.ROOT);
  }
}
