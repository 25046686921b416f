package io.byssus.simulation.types;

import java.math.BigDecimal;
import java.util.Set;

/** The values that SQL can compare with each other. */
enum Family {
  NUMBER,
  FLOAT,
  TEXT,
  TIME,
  BINARY,
  BOOLEAN;

  private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");

  boolean isNumeric() {
    return this == NUMBER || this == FLOAT;
  }

  /** The same text for all spellings of a value. It rounds only the values of {@link #FLOAT}. */
  String normalize(String text) {
    if (!isNumeric() || NOT_FINITE.contains(text)) {
      return text;
    }
    return this == FLOAT
        ? Double.toString(Double.parseDouble(text) + 0.0)
        : new BigDecimal(text).stripTrailingZeros().toPlainString();
  }
}
