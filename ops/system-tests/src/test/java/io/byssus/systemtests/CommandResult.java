package io.byssus.systemtests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.cli.ByssusCommand;
import io.byssus.cli.core.Streams;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;

/** The result of a {@code byssus} command that ran in this JVM. */
public record CommandResult(List<String> arguments, int exitCode, String out, String err) {
  /** Runs a command whose arguments contain no spaces. */
  public static CommandResult run(String line) {
    return run(List.of(line.split(" ")), "");
  }

  /** Runs a command with the given standard input. */
  public static CommandResult run(List<String> arguments, String input) {
    return run(arguments, new ByteArrayInputStream(input.getBytes(UTF_8)));
  }

  /** Runs a command that reads its standard input from a stream. */
  public static CommandResult run(List<String> arguments, InputStream input) {
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    var streams =
        new Streams(
            input, new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8), false);
    int exitCode = ByssusCommand.execute(streams, arguments.toArray(String[]::new));
    return new CommandResult(arguments, exitCode, out.toString(UTF_8), err.toString(UTF_8));
  }

  /** Standard output, followed by standard error. */
  public String output() {
    return out + err;
  }

  /** Asserts the exit code, and that the output contains each text. */
  public CommandResult expect(int code, String... texts) {
    assertEquals(code, exitCode, this::toString);
    for (String text : texts) {
      assertTrue(output().contains(text), () -> "expected '" + text + "' in:\n" + this);
    }
    return this;
  }

  @Override
  public String toString() {
    return "$ byssus "
        + String.join(" ", arguments)
        + "\n"
        + output()
        + "(exit code "
        + exitCode
        + ")";
  }
}
