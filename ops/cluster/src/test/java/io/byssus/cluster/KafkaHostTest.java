package io.byssus.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class KafkaHostTest {
  @Test
  void aBrokerWhoseDiskIsUnmountedWaitsForItsFiles(@TempDir Path directory) throws IOException {
    Path data = directory.resolve("data");
    assertTrue(KafkaHost.restartProblem(data).orElseThrow().contains("are missing"));
    assertFalse(Files.exists(data));

    // A failing broker can create directories below the mount point.
    Path logs = Files.createDirectories(data.resolve("logs"));
    assertTrue(KafkaHost.restartProblem(data).orElseThrow().contains("are missing"));

    Files.createFile(logs.resolve("meta.properties"));
    assertEquals(Optional.empty(), KafkaHost.restartProblem(data));
  }
}
