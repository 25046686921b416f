package io.byssus.systemtests.demos;

import io.byssus.testkit.Program;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class MergeQueueDemoIT {
  @Test
  void allChecksPass(@TempDir Path folder) throws IOException {
    Program.GIT.require();
    DemoProcess.assertPasses(folder, "merge-queue");
  }
}
