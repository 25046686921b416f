package io.byssus.systemtests.demos;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class PlannersDemoIT {
  @Test
  void allChecksPass(@TempDir Path folder) throws IOException {
    DemoProcess.assertPasses(folder, "planners");
  }
}
