package io.byssus.definitions;

import java.util.Optional;

/** The spec of a definition whose results are the table {@code KIND/NAME}. */
public interface NamedTable {
  /** Why this definition has no table although its kind can have one, with the next step. */
  default Optional<String> whyNoTable() {
    return Optional.empty();
  }

  /** The error for a reader of a definition with any spec; empty if the definition has a table. */
  static Optional<String> problem(DefinitionName name, Object spec) {
    return (spec instanceof NamedTable table
            ? table.whyNoTable()
            : Optional.of("it stores no results that can be read; name another definition"))
        .map(reason -> name + " has no table: " + reason);
  }
}
