package io.byssus.tables.dynamodb;

import io.byssus.expressions.ValueShape.Scalar;
import io.byssus.tables.origin.Catalog;
import io.byssus.tables.origin.Collation;
import io.byssus.tables.origin.Column;
import io.byssus.tables.origin.ColumnType;
import io.byssus.tables.origin.ColumnType.Kind;
import io.byssus.tables.origin.Table;
import java.io.IOException;
import java.util.function.UnaryOperator;
import software.amazon.awssdk.core.exception.SdkException;

/** The catalog of DynamoDB, which declares only the key attributes of a table. */
record DynamoDbCatalog(DynamoDbOrigin origin, UnaryOperator<String> secrets) implements Catalog {
  @Override
  public Table table(String database, String name) throws IOException {
    try (var clients = new DynamoDbClients(origin, secrets, true)) {
      return clients
          .describe(name)
          .filter(table -> database.equals(DynamoDbOrigin.DATABASE))
          .map(table -> DynamoDbClients.keys(table).entrySet().stream())
          .map(key -> Table.schemaless(key.map(k -> column(k.getKey(), k.getValue())).toList()))
          .orElse(Table.ABSENT);
    } catch (SdkException e) {
      // The cause is omitted, because its message can contain credentials.
      throw new IOException(DynamoDbClients.text(e));
    }
  }

  private static Column column(String name, String attributeType) {
    ColumnType type =
        switch (attributeType) {
          case "N" -> new ColumnType("DynamoDB number", Kind.SHORTEST_NUMBER, Scalar.STRING);
          case "B" -> ColumnType.of(attributeType, Kind.BINARY, 0, Scalar.STRING);
          default -> ColumnType.of(attributeType, Kind.TEXT, 0, Scalar.STRING);
        };
    return new Column(name, type, Collation.EXACT);
  }
}
