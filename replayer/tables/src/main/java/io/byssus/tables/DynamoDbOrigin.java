package io.byssus.tables;

import io.byssus.definitions.Needs;
import io.byssus.runtime.config.Section;

/** The DynamoDB tables of one region. They are named {@code dynamodb.TABLE}. */
public record DynamoDbOrigin(String region) implements Origin {
  /** Reads the block {@code dynamodb}. */
  static DynamoDbOrigin read(Section r) {
    r.about("the region and the credentials");
    return new DynamoDbOrigin(r.string("region").about("the AWS region").required());
  }

  @Override
  public Needs needs() {
    return new Needs();
  }
}
