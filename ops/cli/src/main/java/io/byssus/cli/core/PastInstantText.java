package io.byssus.cli.core;

import java.time.Clock;
import java.time.Instant;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** A time as {@link InstantText} reads it, or a duration before now, such as {@code 10m}. */
public final class PastInstantText implements ITypeConverter<Instant> {
  @Override
  public Instant convert(String text) {
    try {
      return text.matches("\\d+[a-z]+")
          ? Clock.systemUTC().instant().minus(new DurationConverter().convert(text))
          : new InstantText().convert(text);
    } catch (TypeConversionException e) {
      throw new TypeConversionException(
          "'"
              + text
              + "' is not a timestamp; use 2026-11-22T10:00:00Z, or an age such as 30s, 10m,"
              + " 2h or 7d");
    }
  }
}
