package io.byssus.systemtests.damage;

import io.byssus.testkit.Seed;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damaged files and full disks on one of three replicas fail no call; see {@link DiskFaultRun}. */
@Tag("slow")
final class DiskFaultsTest {
  @TempDir Path directory;

  @Test
  void aFewFaultsFailNoCall() throws Exception {
    DiskFaultRun.run(Seed.of("DiskFaultsTest"), 10, directory);
  }

  @Test
  @Tag("faults")
  void manyFaultsFailNoCall() throws Exception {
    DiskFaultRun.run(Seed.of("DiskFaultsTest"), Integer.getInteger("faults", 200), directory);
  }
}
