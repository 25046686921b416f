package io.byssus.systemtests.demos;

import io.byssus.testkit.Program;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs each demo in its own process, so that the test also checks how that process exits. */
@Tag("slow")
final class FeatureDemosIT {
  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"planners", "changes", "views", "signals", "backup", "ingestion"})
  void allChecksPass(String demo) throws IOException {
    DemoProcess.assertPasses(folder, demo);
  }

  @Test
  void allChecksOfTheMergeQueuePass() throws IOException {
    Program.GIT.require();
    allChecksPass("merge-queue");
  }
}
