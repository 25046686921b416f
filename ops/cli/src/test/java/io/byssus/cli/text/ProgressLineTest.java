package io.byssus.cli.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ProgressLineTest {
  private final ByteArrayOutputStream written = new ByteArrayOutputStream();
  private long nanos;

  @Test
  void aTerminalKeepsOnlyTheMessages() {
    assertEquals(List.of("a warning", "done"), run(true));
  }

  @Test
  void aLogGetsOneLinePerInterval() {
    assertEquals(List.of("step 0", "a warning", "step 10", "step 20", "done"), run(false));
  }

  /** Returns the lines that remain visible. */
  private List<String> run(boolean terminal) {
    var line =
        new ProgressLine(
            new PrintStream(written, true, UTF_8), terminal, Duration.ofSeconds(10), () -> nanos);
    for (int second = 0; second < 25; second++) {
      nanos = Duration.ofSeconds(second).toNanos();
      line.show("step " + second);
      if (second == 3) {
        line.println("a warning");
      }
    }
    line.println("done");
    return written.toString(UTF_8).replaceAll("[^\n]*\r\033\\[K", "").lines().toList();
  }
}
