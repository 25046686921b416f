package io.byssus.controlplane.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.runtime.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskRecoveryTest {
  @TempDir Path directory;

  @Test
  void aMemberWhoseDiskIsUnmountedWaitsForItsFiles() throws IOException {
    Path data = directory.resolve("data");
    Path raft = data.resolve("raft");
    DataDirectory.open(data).close();
    Path unmounted = Files.move(data, directory.resolve("unmounted"));

    assertTrue(DiskRecovery.restartProblem(raft).orElseThrow().contains("are missing"));
    assertFalse(Files.exists(data));

    Path mountPoint = Files.createDirectory(data);
    assertTrue(DiskRecovery.restartProblem(raft).orElseThrow().contains("are missing"));

    Files.delete(mountPoint);
    Files.move(unmounted, data);
    assertEquals(Optional.empty(), DiskRecovery.restartProblem(raft));
  }
}
