package io.byssus.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogTailTest {
  @Test
  void longStackTracesDoNotDisplaceTheFailureAndItsCause(@TempDir Path folder) throws IOException {
    String frame = "\tat a.B.c(B.java:1)\n";
    String log = "started\nJob aborted\n%1$sCaused by: no access\n%1$s\t... 9 more\nstopped\n";
    Path file = Files.writeString(folder.resolve("log"), log.formatted(frame.repeat(200)));

    assertEquals(
        "Job aborted\n%1$sCaused by: no access\n%1$sstopped".formatted(frame.repeat(2)),
        LogTail.read(file, 7));
  }
}
