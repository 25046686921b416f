package io.byssus.tables.cuts;

/**
 * An input that keeps a generation from showing whole commits.
 *
 * @param input a table, a change source or {@code KIND/NAME}
 * @param reason completes a sentence that begins with the input
 */
public record Weakness(String input, String reason) {
  @Override
  public String toString() {
    return input + " " + reason;
  }
}
