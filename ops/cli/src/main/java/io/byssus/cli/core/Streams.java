package io.byssus.cli.core;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/**
 * Where the command reads and writes. Always UTF-8, whatever the locale: keys of other scripts must
 * survive a pipe.
 *
 * @param in standard input
 * @param out what was asked for
 * @param err what goes wrong
 * @param terminal whether a person looks at {@code out}
 * @param errTerminal whether {@code err} is a terminal
 */
public record Streams(
    InputStream in, PrintStream out, PrintStream err, boolean terminal, boolean errTerminal) {
  private static final int OUT_IS_TERMINAL = 4;
  private static final int ERR_IS_TERMINAL = 8;

  /** Streams whose outputs are both terminals, or neither is. */
  public Streams(InputStream in, PrintStream out, PrintStream err, boolean terminal) {
    this(in, out, err, terminal, terminal);
  }

  /** Those of this process. */
  public static Streams ofProcess() {
    int terminals = terminals();
    return new Streams(
        System.in,
        open(FileDescriptor.out),
        open(FileDescriptor.err),
        (terminals & OUT_IS_TERMINAL) != 0,
        (terminals & ERR_IS_TERMINAL) != 0);
  }

  /** Prints a line on standard error, after the program's name. */
  public void report(String message) {
    err.println("byssus: " + message);
  }

  private static PrintStream open(FileDescriptor descriptor) {
    return new PrintStream(
        new BufferedOutputStream(new FileOutputStream(descriptor), 1 << 13),
        true,
        StandardCharsets.UTF_8);
  }

  /**
   * Asked of the shell's {@code test}: {@link System#console()} also looks at standard input, and
   * since Java 22 is there without a terminal.
   */
  private static int terminals() {
    String script =
        "n=0; test -t 1 && n="
            + OUT_IS_TERMINAL
            + "; test -t 2 && n=$((n + "
            + ERR_IS_TERMINAL
            + ")); exit $n";
    try {
      return new ProcessBuilder("sh", "-c", script).inheritIO().start().waitFor();
    } catch (IOException e) {
      return 0;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return 0;
    }
  }
}
