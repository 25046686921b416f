package io.byssus.cli.core;

import io.byssus.runtime.config.DurationText;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Converts an argument such as {@code 500ms} or {@code 2m}, in the syntax of configuration files.
 */
public final class DurationConverter implements ITypeConverter<Duration> {
  @Override
  public Duration convert(String text) {
    return DurationText.parse(text)
        .orElseThrow(
            () ->
                new TypeConversionException(
                    "'" + text + "' is not a duration; examples: 500ms, 5s, 2m, 1h, 7d"));
  }
}
