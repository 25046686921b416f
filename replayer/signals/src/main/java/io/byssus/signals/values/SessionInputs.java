package io.byssus.signals.values;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.expressions.JsonNumbers;
import io.byssus.expressions.JsonValues;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * What one event contributes to the values of its session or Aggregate: a line for each value. A
 * line is JSON, or {@link #ABSENT}, or a {@link #problem}.
 */
public final class SessionInputs {
  /** The line of a value to which the event contributes nothing. */
  public static final String ABSENT = "null";

  /** A last line that marks the inputs of a row, whose NULL replaces an earlier copy's input. */
  public static final String WHOLE = "";

  private static final String SEPARATOR = "\n";

  private static final String PROBLEM = "!";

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

  /** The line of an input that cannot be computed. */
  public static String problem(String why) {
    return PROBLEM + why.replace(SEPARATOR, " ");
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

  public List<String> problems() {
    return lines.stream()
        .filter(line -> line.startsWith(PROBLEM))
        .map(line -> line.substring(PROBLEM.length()))
        .toList();
  }

  /** These inputs, completed by those of an earlier copy of the event. */
  public SessionInputs orElse(SessionInputs earlier) {
    if (lines.get(lines.size() - 1).equals(WHOLE)) {
      return this;
    }
    return new SessionInputs(
        IntStream.range(0, lines.size())
            .mapToObj(i -> (get(i) == null ? earlier : this).lines.get(i))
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
