package io.byssus.events;

import com.fasterxml.jackson.core.io.NumberOutput;

/** Converts floats in the same way on a server and in Spark, which may run on Java 17. */
final class Floats {
  private Floats() {}

  /** The double with the float's shortest digits. Java 17's {@code toString} may print more. */
  static double widen(float value) {
    return Double.parseDouble(NumberOutput.toString(value, true));
  }
}
