package io.byssus.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.proto.admin.v1.DiskUsage;
import io.byssus.runtime.DiskMeter;
import io.byssus.runtime.config.DataSize;
import io.byssus.testkit.SmallDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
  void aDiskWithFreeBytesThatRefusesWritesHasNoRoom(@TempDir Path folder) throws IOException {
    try (SmallDisk small = SmallDisk.mount(folder, 8)) {
      var meter = new DiskMeter(folder, System::nanoTime);
      room = new DiskRoom(meter::measure, () -> 0, Optional.empty());
      for (String fault : List.of("ro", "rw,nr_inodes=1")) {
        small.remount(fault);
        room.probe(folder);
        assertEquals(0, room.measure().getWritableBytes(), fault);
        assertTrue(room.measure().getError().contains("refuses writes"), fault);

        small.remount("rw,nr_inodes=100");
        room.probe(folder);
        assertTrue(room.measure().getWritableBytes() > 0);
        assertEquals("", room.measure().getError());
      }
      small.fill();
      room.probe(folder);
      assertEquals("", room.measure().getError(), "a full disk has not failed");
    }
  }

  @Test
  void aDiskThatCannotBeMeasuredHasNoLimit() {
    assertFalse(room.measure().hasWritableBytes());
  }
}
