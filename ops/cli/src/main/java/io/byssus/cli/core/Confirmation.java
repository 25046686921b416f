package io.byssus.cli.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.model.ByssusException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.Locale;
import java.util.Set;
import picocli.CommandLine.Option;

/** Asks on standard error before a command does something costly or permanent. */
public final class Confirmation {
  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation.")
  private boolean yes;

  /**
   * Prints what the command is about to do, and returns whether to continue.
   *
   * @throws ByssusException INVALID_REQUEST if standard input ends without an answer
   */
  public boolean isGiven(Streams streams, String plan) throws IOException {
    streams.err().println(plan);
    if (yes) {
      return true;
    }
    streams.err().print("Continue? [y/N] ");
    streams.err().flush();
    String answer = new BufferedReader(new InputStreamReader(streams.in(), UTF_8)).readLine();
    if (answer == null) {
      streams.err().println();
      throw ByssusException.invalid(
          "--yes", "is required, because standard input has no answer; nothing was changed");
    }
    boolean given = Set.of("y", "yes").contains(answer.strip().toLowerCase(Locale.ROOT));
    if (!given) {
      streams.report("not confirmed; nothing was changed");
    }
    return given;
  }
}
