package io.byssus.cli.core;

import io.byssus.client.Consistency;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Levels of reads as people type them: {@code linearizable}, {@code bounded:500ms}. */
public final class ConsistencyText implements ITypeConverter<Consistency> {
  private static final String BOUNDED = "bounded:";

  @Override
  public Consistency convert(String text) {
    if (text.startsWith(BOUNDED)) {
      Duration staleness = new DurationConverter().convert(text.substring(BOUNDED.length()));
      return Consistency.bounded(staleness);
    }
    return switch (text) {
      case "eventual" -> Consistency.EVENTUAL;
      case "session" -> Consistency.SESSION;
      case "linearizable" -> Consistency.LINEARIZABLE;
      default ->
          throw new TypeConversionException(
              "'"
                  + text
                  + "' is not a consistency level; use eventual, session, linearizable or"
                  + " bounded:TIME, as in bounded:500ms");
    };
  }
}
