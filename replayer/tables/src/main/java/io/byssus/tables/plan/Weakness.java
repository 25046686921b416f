package io.byssus.tables.plan;

import java.util.Optional;

/**
 * An input that keeps a generation from showing whole commits.
 *
 * @param input a table, a change source or {@code KIND/NAME}
 * @param reason completes a sentence that begins with the input
 */
public record Weakness(String input, String reason) {
  /** Reads {@link #toString}; empty for an empty text. */
  public static Optional<Weakness> parse(String text) {
    int space = text.indexOf(' ');
    return space < 0
        ? Optional.empty()
        : Optional.of(new Weakness(text.substring(0, space), text.substring(space + 1)));
  }

  @Override
  public String toString() {
    return input + " " + reason;
  }
}
