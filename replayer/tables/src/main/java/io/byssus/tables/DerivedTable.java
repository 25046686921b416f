package io.byssus.tables;

import io.byssus.definitions.NamedTable;
import java.time.Duration;
import java.util.Optional;

/** The spec of a definition whose results other definitions can read as a {@link TableInput}. */
public interface DerivedTable extends NamedTable {
  /** The age at which a row of the table expires; empty if rows do not expire. */
  default Optional<Duration> rowAge() {
    return Optional.empty();
  }
}
