package io.byssus.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.byssus.proto.admin.v1.DiskUsage;
import io.byssus.runtime.config.DataSize;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class DiskRoomTest {
  private static final long MIB = 1 << 20;
  private static final long GIB = 1 << 30;

  private DiskUsage disk = DiskUsage.getDefaultInstance();
  private long unflushed;
  private DiskRoom room = new DiskRoom(() -> disk, () -> unflushed, Optional.empty());

  private long writable(long total, long free) {
    disk = DiskUsage.newBuilder().setTotalBytes(total).setFreeBytes(free).build();
    return room.measure().getWritableBytes();
  }

  @Test
  void byDefaultALaptopWithSomeGigabytesFreeAcceptsWrites() {
    assertEquals(24 * GIB, writable(500 * GIB, 25 * GIB));
    assertEquals(GIB, writable(2_000 * GIB, 2 * GIB));
    assertEquals(0, writable(2_000 * GIB, GIB));
  }

  @Test
  void byDefaultASmallDiskKeepsATenthFree() {
    assertEquals(45 * MIB, writable(50 * MIB, 50 * MIB));
    assertEquals(0, writable(50 * MIB, 5 * MIB));
  }

  @Test
  void unflushedWritesCountAsUsed() {
    unflushed = 44 * MIB;
    assertEquals(MIB, writable(50 * MIB, 50 * MIB));
  }

  @Test
  void writesResumeAQuarterAboveTheConfiguredLimit() {
    room = new DiskRoom(() -> disk, () -> 0, Optional.of(DataSize.ofGib(40)));
    assertEquals(1, writable(500 * GIB, 40 * GIB + 1));
    assertEquals(0, writable(500 * GIB, 40 * GIB));
    assertEquals(0, writable(500 * GIB, 50 * GIB));
    assertEquals(11 * GIB, writable(500 * GIB, 51 * GIB));
    assertEquals(GIB, writable(500 * GIB, 41 * GIB));
  }

  @Test
  void aDiskThatCannotBeMeasuredHasNoLimit() {
    assertFalse(room.measure().hasWritableBytes());
  }
}
