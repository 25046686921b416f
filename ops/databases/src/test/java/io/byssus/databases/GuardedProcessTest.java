package io.byssus.databases;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(30)
class GuardedProcessTest {
  @TempDir Path folder;

  @Test
  void theServerHasExitedWhenCloseReturns() throws IOException {
    Path log = folder.resolve("log");
    List<String> command = List.of("sh", "-c", "echo $$; exec sleep 600");
    ProcessHandle server;
    try (var _ =
        GuardedProcess.start(command, "KILL", log, () -> GuardedProcess.read(log).endsWith("\n"))) {
      server = ProcessHandle.of(Long.parseLong(GuardedProcess.read(log).strip())).orElseThrow();
      assertTrue(server.isAlive());
    }
    assertFalse(server.isAlive());
  }

  @Test
  void aServerThatExitsIsReportedWithItsLog() {
    List<String> command = List.of("sh", "-c", "echo error $((6 * 7)) >&2");
    var failure =
        assertThrows(
            IOException.class,
            () -> GuardedProcess.start(command, "KILL", folder.resolve("log"), () -> false));
    assertTrue(failure.getMessage().endsWith("did not start:\nerror 42\n"), failure::getMessage);
  }
}
