package io.byssus.distribution;

import io.byssus.cli.ByssusCommand;
import io.byssus.cli.core.Streams;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import picocli.CommandLine;

/** Runs the command with its plug-ins in this JVM, and holds the output of the last run. */
final class PackedCommand {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  CommandLine tree() {
    return ByssusCommand.on(
        new Streams(
            InputStream.nullInputStream(),
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8),
            false));
  }

  int execute(List<String> words) {
    out.reset();
    err.reset();
    return tree().execute(words.toArray(String[]::new));
  }

  String text() {
    return out.toString(StandardCharsets.UTF_8);
  }

  String errors() {
    return err.toString(StandardCharsets.UTF_8);
  }
}
