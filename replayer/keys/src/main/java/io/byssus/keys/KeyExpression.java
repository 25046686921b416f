package io.byssus.keys;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import dev.cel.bundle.Cel;
import dev.cel.bundle.CelFactory;
import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelValidationException;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.types.MapType;
import dev.cel.common.types.SimpleType;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.Program;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Makes the name of a row in another system, by an expression in CEL such as {@code 'order:' +
 * key.order_id}. It knows the texts of the primary key's columns as {@code key}, {@code table} and
 * {@code database}, and nothing else of the row: a deleted row must have the name that it had. An
 * expression that names {@code _partition_key} or {@code _sort_key} also finds these in {@code
 * key}: the two parts of the row's {@link RowKey}, with the partition key unescaped.
 */
public final class KeyExpression {
  /** The name of a row's partition key in an expression. */
  public static final String PARTITION_KEY = "_partition_key";

  /** The name of its sort key. */
  public static final String SORT_KEY = "_sort_key";

  @SuppressWarnings("deprecation") // Stored results depend on the semantics of this runtime.
  private static final Cel CEL =
      CelFactory.legacyCelBuilder()
          .addVar("key", MapType.create(SimpleType.STRING, SimpleType.STRING))
          .addVar("table", SimpleType.STRING)
          .addVar("database", SimpleType.STRING)
          .setResultType(SimpleType.STRING)
          .build();

  private static final JsonFactory JSON = new JsonFactory();

  private final CelAbstractSyntaxTree syntax;
  private final Program program;
  private final boolean usesRowKey;

  /**
   * Compiles an expression.
   *
   * @throws IllegalArgumentException where it is none, or makes no text; says why and where
   */
  public KeyExpression(String text) {
    usesRowKey = text.contains(PARTITION_KEY) || text.contains(SORT_KEY);
    try {
      syntax = CEL.compile(text).getAst();
      program = CEL.createProgram(syntax);
    } catch (CelValidationException | CelEvaluationException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /** The expression's syntax tree. */
  public CelExpr syntax() {
    return syntax.getExpr();
  }

  /**
   * The name of a row.
   *
   * @param columns the primary key's columns, as the key of the row's records has them
   * @throws IllegalArgumentException where the expression has no result, such as where it names a
   *     column that the primary key does not have
   */
  public String name(TableName table, ByteString columns) {
    try {
      Map<String, String> key = texts(columns);
      if (usesRowKey) {
        RowKey row = RowKey.of(List.copyOf(key.values()));
        key.putIfAbsent(PARTITION_KEY, RowKey.firstColumn(row.partitionKey()));
        key.putIfAbsent(SORT_KEY, row.sortKey());
      }
      return name(table, key);
    } catch (IOException e) {
      throw noName(table, columns.toStringUtf8(), e);
    }
  }

  /**
   * As {@link #name(TableName, ByteString)}, with the texts of the key's columns by their names.
   */
  public String name(TableName table, Map<String, String> key) {
    try {
      return (String)
          program.eval(Map.of("key", key, "table", table.table(), "database", table.database()));
    } catch (CelEvaluationException e) {
      throw noName(table, key.toString(), e);
    }
  }

  private static IllegalArgumentException noName(TableName table, String key, Exception e) {
    return new IllegalArgumentException(
        "cannot compute the key for row " + key + " of " + table + ": " + e.getMessage(), e);
  }

  private static Map<String, String> texts(ByteString columns) throws IOException {
    Map<String, String> texts = new LinkedHashMap<>();
    try (JsonParser parser = JSON.createParser(columns.newInput())) {
      parser.nextToken();
      while (parser.nextToken() == JsonToken.FIELD_NAME) {
        String column = parser.currentName();
        parser.nextToken();
        texts.put(column, parser.getText());
      }
    }
    return texts;
  }
}
