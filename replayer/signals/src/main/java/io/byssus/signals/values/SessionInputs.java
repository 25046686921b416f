package io.byssus.signals.values;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.expressions.JsonNumbers;
import io.byssus.expressions.JsonValues;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * What one event contributes to the values of its session or Aggregate: a line for each value. A
 * line is JSON, or {@link #ABSENT}, or a {@link #failure}.
 */
public final class SessionInputs {
  /** The line of a value to which the event contributes nothing. */
  public static final String ABSENT = "null";

  /** A last line that marks the inputs of a row, whose NULL replaces an earlier copy's input. */
  public static final String WHOLE = "";

  private static final String SEPARATOR = "\n";

  /** Begins each line without an input. Alone, it begins one that is {@link #leftOut}. */
  private static final String PROBLEM = "!";

  private static final String FAILED = "!!";
  private static final String FAILED_ROW = "!*";

  private final List<String> lines;

  /** Inputs with a line for each value of the definition. */
  public SessionInputs(List<String> lines) {
    this.lines = lines;
  }

  public static SessionInputs parse(String text) {
    return new SessionInputs(Arrays.asList(text.split(SEPARATOR, -1)));
  }

  public static SessionInputs read(byte[] stored) {
    return parse(new String(stored, UTF_8));
  }

  List<String> lines() {
    return lines;
  }

  /** The line of an input. Equal numbers have equal lines, whatever their types. */
  public static String line(Object input) {
    return new String(JsonValues.write(JsonNumbers.canonical(input)), UTF_8);
  }

  /** The line of an input that cannot be computed, which makes its value an error. */
  public static String failure(String why) {
    return FAILED + why.replace(SEPARATOR, " ");
  }

  /** Replaces a {@link #failure} before cluster format 6. The input is left out of its value. */
  public static String leftOut(String why) {
    return PROBLEM + why.replace(SEPARATOR, " ");
  }

  /** The lines of a row that may or may not count, which makes all values errors. */
  public static List<String> failedRow(int values) {
    return Collections.nCopies(Math.max(1, values), FAILED_ROW);
  }

  boolean isFailedRow() {
    return !lines.isEmpty() && lines.get(0).equals(FAILED_ROW);
  }

  boolean hasFailed(int value) {
    return lines.get(value).startsWith(FAILED);
  }

  /** Whether any input could not be computed. */
  boolean isIncomplete() {
    return lines.stream().anyMatch(line -> line.startsWith(PROBLEM));
  }

  /** The value of a {@code KeptEvent}. */
  public String text() {
    return String.join(SEPARATOR, lines);
  }

  /** The input of a value, or null. */
  public String get(int value) {
    String line = lines.get(value);
    return line.equals(ABSENT) || line.startsWith(PROBLEM) ? null : line;
  }

  /**
   * The text of a dead letter about the inputs that cannot be computed; empty if there are none.
   */
  public Optional<String> problem() {
    return problem(FAILED, "these values are errors until the row is corrected: ")
        .or(() -> problem(PROBLEM, "the row is counted, but is left out of these values: "));
  }

  private Optional<String> problem(String prefix, String effect) {
    List<String> causes =
        lines.stream()
            .filter(line -> line.startsWith(prefix) && !line.equals(FAILED_ROW))
            .map(line -> line.substring(prefix.length()))
            .toList();
    return causes.isEmpty() ? Optional.empty() : Optional.of(effect + String.join("; ", causes));
  }

  /** These inputs, completed by those of an earlier copy of the event. */
  public SessionInputs orElse(SessionInputs earlier) {
    if (lines.get(lines.size() - 1).equals(WHOLE)) {
      return this;
    }
    return new SessionInputs(
        IntStream.range(0, lines.size())
            .mapToObj(i -> (lines.get(i).equals(ABSENT) ? earlier : this).lines.get(i))
            .toList());
  }

  /** Rewrites the lines of a {@code LegacyRow}, which distinguish 1 from 1.0. */
  public SessionInputs canonical() {
    return new SessionInputs(
        lines.stream().map(line -> line.isEmpty() ? line : line(parseJson(line))).toList());
  }

  private static Object parseJson(String json) {
    return JsonValues.readWrapped(("{\"v\":" + json + "}").getBytes(UTF_8)).get("v");
  }
}
