package io.byssus.tables;

import io.byssus.definitions.Needs;
import io.byssus.proto.definitions.v1.Endpoint;
import java.util.List;

/** The system that a change source reads. Each block of a {@code ChangeSource} has one record. */
public sealed interface Origin
    permits DatabaseConnection, DynamoDbOrigin, NamespaceOrigin, PostgresOrigin {
  /** The permissions that the author of the definition needs. */
  Needs needs();

  /** The system's type and address. */
  Endpoint describe();

  /** See {@link io.byssus.definitions.DefinitionKind#refusals}. */
  default List<String> refusals() {
    return List.of();
  }

  /** See {@link io.byssus.definitions.DefinitionKind#insecureSettings}. */
  default List<String> insecureSettings() {
    return List.of();
  }

  /** The tables of an origin that names them itself; empty if {@code tables} selects them. */
  default List<String> tables() {
    return List.of();
  }
}
