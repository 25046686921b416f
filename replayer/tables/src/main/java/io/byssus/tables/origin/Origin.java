package io.byssus.tables.origin;

import io.byssus.definitions.ConnectionSettings;
import io.byssus.definitions.Needs;
import io.byssus.proto.definitions.v1.Endpoint;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The system that a change source reads. Each block of a {@code ChangeSource} has one record. */
public interface Origin {
  /** The permissions that the author of the definition needs. */
  Needs needs();

  /** The system's type and address. */
  Endpoint describe();

  /**
   * Opens the system's catalog, which the caller closes.
   *
   * @param secrets returns the content of a file in the secrets directory
   * @throws IOException if the system is unreachable or rejects the credentials
   */
  Catalog catalog(UnaryOperator<String> secrets) throws IOException;

  /** What the system must retain while its change source is paused, as a sentence. */
  String retention();

  /** See {@link io.byssus.definitions.DefinitionKind#connection}. */
  default Optional<ConnectionSettings> connection() {
    return Optional.empty();
  }

  /** See {@link io.byssus.definitions.DefinitionKind#refusals}. */
  default List<String> refusals() {
    return List.of();
  }

  /** See {@link io.byssus.definitions.DefinitionKind#insecureSettings}. */
  default List<String> insecureSettings() {
    return List.of();
  }

  /** Whether the system has one log of transactions, so that capture can write cuts. */
  default boolean hasCommits() {
    return false;
  }

  /** Whether capture creates objects in the system, such as a replication slot. */
  boolean writesOutside();

  /** Whether tools for schema changes create shadow tables in the system, which capture skips. */
  boolean hasShadowTables();

  /** Why columns cannot be left out or masked, with the alternative; empty if they can. */
  default Optional<String> whyNoHiddenColumns() {
    return Optional.empty();
  }

  /** The tables of an origin that names them itself; empty if {@code tables} selects them. */
  default List<String> tables() {
    return List.of();
  }
}
