package io.byssus.systemtests.demos;

import io.byssus.testkit.Program;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs each demo in its own process, so that the test also checks how that process exits. Each has
 * its own method, so that CI can select it.
 */
@Tag("slow")
final class FeatureDemosIT {
  @TempDir private Path folder;

  @Test
  void thePlannersDemoPasses() throws IOException {
    DemoProcess.assertPasses(folder, "planners");
  }

  @Test
  void theChangesDemoPasses() throws IOException {
    DemoProcess.assertPasses(folder, "changes");
  }

  @Test
  void theViewsDemoPasses() throws IOException {
    DemoProcess.assertPasses(folder, "views");
  }

  @Test
  void theSignalsDemoPasses() throws IOException {
    DemoProcess.assertPasses(folder, "signals");
  }

  @Test
  void theBackupDemoPasses() throws IOException {
    DemoProcess.assertPasses(folder, "backup");
  }

  @Test
  void theIngestionDemoPasses() throws IOException {
    DemoProcess.assertPasses(folder, "ingestion");
  }

  @Test
  void theMergeQueueDemoPasses() throws IOException {
    Program.GIT.require();
    DemoProcess.assertPasses(folder, "merge-queue");
  }
}
