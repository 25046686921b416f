package io.byssus.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.testkit.SmallDisk;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskReserveTest {
  private static final long MIB = 1 << 20;
  private static final long GIB = 1 << 30;

  @TempDir Path directory;

  @Test
  void theSizeFollowsTheDataWithinLimits() {
    assertEquals(4 * MIB, DiskReserve.target(0, 500 * GIB));
    assertEquals(32 * MIB, DiskReserve.target(GIB, 500 * GIB));
    assertEquals(GIB, DiskReserve.target(400 * GIB, 500 * GIB));
    assertEquals(2 * MIB, DiskReserve.target(15 * MIB, 20 * MIB));
  }

  @Test
  void itShrinksOnlyIfAllReplicasWereMeasured() throws IOException {
    DiskReserve reserve = new DiskReserve(directory);
    reserve.maintain(320 * MIB, true);
    reserve.maintain(0, false);
    assertEquals(10 * MIB, reserve.bytes());
    reserve.maintain(0, true);
    assertEquals(4 * MIB, reserve.bytes());
  }

  @Test
  void itIsRestoredOnceWhenTheLastQueuedLoanHasRunOrIsCancelled() throws IOException {
    DiskReserve reserve = new DiskReserve(directory);
    reserve.maintain(0, true);
    DiskReserve.Loan first = reserve.loan();
    DiskReserve.Loan second = reserve.loan();
    first.run(() -> assertEquals(0, reserve.bytes()));
    first.end();
    reserve.maintain(0, true);
    assertEquals(0, reserve.bytes());
    second.run(() -> assertEquals(0, reserve.bytes()));
    assertEquals(4 * MIB, reserve.bytes());

    DiskReserve.Loan cancelled = reserve.loan();
    reserve.loan().run(() -> assertEquals(0, reserve.bytes()));
    reserve.share();
    assertEquals(0, reserve.bytes());
    cancelled.end();
    assertEquals(2 * MIB, reserve.bytes());
  }

  @Test
  void itIsLentOnAFullDiskAndReturnsWithTheSpace() throws IOException {
    try (SmallDisk disk = SmallDisk.mount(directory, 48)) {
      DiskReserve reserve = new DiskReserve(disk.path());
      reserve.maintain(0, true);
      disk.fill();

      reserve.loan().run(() -> assertEquals(4 * MIB, disk.path().toFile().getUsableSpace()));
      assertEquals(4 * MIB, reserve.bytes());

      for (int i = 0; i < 5; i++) {
        reserve.share();
        disk.fill();
      }
      reserve.maintain(0, true);
      assertEquals(MIB, reserve.bytes());

      disk.free();
      reserve.maintain(0, true);
      assertEquals(4 * MIB, reserve.bytes());
    }
  }
}
