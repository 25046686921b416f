package io.byssus.views.run;

import io.byssus.expressions.ValueShape;
import io.byssus.expressions.ValueShape.Scalar;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.NamespaceOrigin;
import io.byssus.tables.TableName;
import io.byssus.tables.TablePatterns;
import io.byssus.views.run.TableCatalog.Column;
import io.byssus.views.run.TableCatalog.Table;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Tables of which only the key is declared: namespaces and DynamoDB tables. */
final class JsonTables {
  private JsonTables() {}

  static Table namespace(ChangeSourceSpec source, TableName table) {
    Map<String, String> key = new LinkedHashMap<>();
    key.put(NamespaceOrigin.PARTITION_KEY, TableCatalog.KEY);
    key.put(NamespaceOrigin.SORT_KEY, TableCatalog.KEY);
    return table(source, table, key);
  }

  /**
   * A DynamoDB table.
   *
   * @param attributes the type of each key attribute (S, N or B), in key order
   */
  static Table dynamoDb(ChangeSourceSpec source, TableName table, Map<String, String> attributes) {
    Map<String, String> key = new LinkedHashMap<>(attributes);
    key.replaceAll(
        (name, type) ->
            switch (type) {
              case "N" -> TableCatalog.SHORTEST_NUMBER;
              case "B" -> TableCatalog.BINARY;
              default -> TableCatalog.TEXT;
            });
    return table(source, table, key);
  }

  private static Table table(ChangeSourceSpec source, TableName table, Map<String, String> key) {
    Map<String, Column> columns = new LinkedHashMap<>();
    key.forEach(
        (name, type) -> columns.put(name, new Column(name, type, Collation.EXACT, Scalar.STRING)));
    Function<String, Optional<Column>> fields = name -> field(source, table, name);
    return new Table(
        columns,
        List.copyOf(key.keySet()),
        List.of(Set.copyOf(key.keySet())),
        List.of(),
        Optional.of(fields));
  }

  private static Optional<Column> field(ChangeSourceSpec source, TableName table, String name) {
    if (new TablePatterns(source.leftOut()).matchColumn(table, name)) {
      return Optional.empty();
    }
    boolean masked = new TablePatterns(source.masked()).matchColumn(table, name);
    String type = masked ? TableCatalog.MASKED : TableCatalog.JSON;
    return Optional.of(new Column(name, type, Collation.EXACT, ValueShape.ANY));
  }
}
