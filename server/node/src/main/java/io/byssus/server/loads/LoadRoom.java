package io.byssus.server.loads;

import io.byssus.proto.admin.v1.DiskUsage;
import java.util.function.Supplier;

/**
 * The disk space that loads may use. It ends above the level at which dispatchers refuse writes, so
 * that a load waits instead of stopping other namespaces. Thread-safe.
 */
public record LoadRoom(Supplier<DiskUsage> disk) {
  /** How many more bytes a load may write; unlimited if the disk cannot be measured. */
  public long bytes() {
    DiskUsage usage = disk.get();
    return usage.hasWritableBytes()
        ? Math.max(0, usage.getWritableBytes() - usage.getMinFreeBytes() / 2)
        : Long.MAX_VALUE;
  }
}
