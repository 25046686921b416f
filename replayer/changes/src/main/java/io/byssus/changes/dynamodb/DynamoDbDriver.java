package io.byssus.changes.dynamodb;

import io.byssus.changes.database.Database;
import io.byssus.changes.database.SourceDriver;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.dynamodb.DynamoDbOrigin;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Captures DynamoDB. */
public final class DynamoDbDriver implements SourceDriver {
  @Override
  public Class<DynamoDbOrigin> originType() {
    return DynamoDbOrigin.class;
  }

  @Override
  public String id() {
    return DynamoDbOrigin.DATABASE;
  }

  @Override
  public Map<String, String> settings(
      ChangeSourceSpec spec,
      String identity,
      UnaryOperator<String> secrets,
      Map<String, String> clients) {
    return DynamoDbSettings.of((DynamoDbOrigin) spec.origin(), spec, secrets);
  }

  @Override
  public Database database(Map<String, String> config) {
    return new DynamoDbDatabase(config);
  }
}
