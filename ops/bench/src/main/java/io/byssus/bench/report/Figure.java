package io.byssus.bench.report;

import io.byssus.bench.engine.Spread;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/** Formats numbers for people. */
public final class Figure {
  private Figure() {}

  /** One value of a spread; empty if it was not measured. */
  static String of(Optional<Spread> spread, ToDoubleFunction<Spread> value) {
    return spread.map(measured -> of(value.applyAsDouble(measured))).orElse("");
  }

  /** A whole number: 10,000. */
  public static String of(long number) {
    return String.format(Locale.ROOT, "%,d", number);
  }

  /** Three digits that matter and no more: 0.123, 12.3, 123, 123,456. */
  public static String of(double figure) {
    double size = Math.abs(figure);
    int decimals = size >= 100 ? 0 : size >= 10 ? 1 : size >= 1 ? 2 : 3;
    return String.format(Locale.ROOT, "%,." + decimals + "f", figure);
  }
}
