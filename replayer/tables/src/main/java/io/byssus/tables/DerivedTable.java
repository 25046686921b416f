package io.byssus.tables;

import java.time.Duration;
import java.util.Optional;

/** The spec of a definition whose results other definitions can read as a {@link TableInput}. */
public interface DerivedTable {
  /** The age at which a row of the table expires; empty if rows do not expire. */
  default Optional<Duration> rowAge() {
    return Optional.empty();
  }

  /** Why this definition has no table although its kind can have one, with the next step. */
  default Optional<String> whyNoTable() {
    return Optional.empty();
  }
}
