package io.byssus.server;

import io.byssus.model.ByssusException;
import io.byssus.model.ByteCount;
import io.byssus.proto.admin.v1.DiskUsage;
import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.WriteProbe;
import io.byssus.runtime.config.DataSize;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Computes how many more bytes of writes fit on a server's disk. Dispatchers refuse writes by this
 * number, and the control plane places replicas by it; see decision 0108. Thread-safe.
 */
final class DiskRoom {
  private static final Logger log = LoggerFactory.getLogger(DiskRoom.class);
  private static final long MAX_DEFAULT_MIN_FREE = DataSize.ofGib(1).bytes();

  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(10);

  /** With less free space, a failed probe only shows that the disk is full. */
  private static final long PROBE_BYTES = 1 << 20;

  private final Supplier<DiskUsage> disk;
  private final LongSupplier unflushedBytes;
  private final Optional<DataSize> minFree;
  private boolean full;
  private volatile Optional<String> unwritable = Optional.empty();

  DiskRoom(Supplier<DiskUsage> disk, LongSupplier unflushedBytes, Optional<DataSize> minFree) {
    this.disk = disk;
    this.unflushedBytes = unflushedBytes;
    this.minFree = minFree;
  }

  /** The bytes that a server's replicas have applied, but not yet written to disk. */
  static long unflushedBytes(ReplicaHost host) {
    long bytes = 0;
    for (Replica replica : host.replicas()) {
      try {
        bytes += replica.shardIfOpen().map(shard -> shard.space().unflushedBytes()).orElse(0L);
      } catch (ByssusException e) {
        log.debug("A replica was closed while it was measured: shard={}", replica.shard(), e);
      }
    }
    return bytes;
  }

  /** Repeats {@link #probe} on its own thread, because a failing disk can block it. */
  ServiceLoop startProbing(Path directory) {
    return ServiceLoop.named("disk-probe")
        .interval(PROBE_INTERVAL)
        // An interrupt would make the probe fail.
        .unblockWith(() -> {})
        .build(() -> probe(directory))
        .start();
  }

  /** Finds a disk that has free bytes but refuses writes: it is read-only, or has no inodes. */
  void probe(Path directory) {
    BooleanSupplier hasSpace = () -> disk.get().getFreeBytes() >= PROBE_BYTES;
    // The probe would create a directory that has vanished.
    Optional<String> problem =
        Files.isDirectory(directory) && hasSpace.getAsBoolean()
            ? WriteProbe.problem(directory, 0).filter(why -> hasSpace.getAsBoolean())
            : Optional.empty();
    if (unwritable.isEmpty()) {
      problem.ifPresent(why -> log.error("Failed to write a test file: {}", why));
    }
    unwritable = problem;
  }

  /** The disk's usage, with {@code writable_bytes} unless the disk cannot be measured. */
  synchronized DiskUsage measure() {
    // In this order, a flush that ends in between is counted twice instead of not at all.
    long unflushed = unflushedBytes.getAsLong();
    DiskUsage usage = disk.get();
    if (usage.getTotalBytes() == 0) {
      return usage;
    }
    long kept =
        minFree
            .map(DataSize::bytes)
            .orElse(Math.min(MAX_DEFAULT_MIN_FREE, usage.getTotalBytes() / 10));
    long room = usage.getFreeBytes() - unflushed - kept;
    // Without this margin, every small compaction would end the refusal and start it again.
    boolean wasFull = full;
    full = room <= (wasFull ? kept / 4 : 0);
    if (full && !wasFull) {
      log.warn(
          "The disk is nearly full; dispatchers refuse writes to shards whose other replicas have"
              + " no room either. See docs/operations/disks.md: path={} free={} unflushed={}"
              + " min-free-disk={}",
          usage.getPath(),
          ByteCount.show(usage.getFreeBytes()),
          ByteCount.show(unflushed),
          ByteCount.show(kept));
    } else if (wasFull && !full) {
      log.info("The disk has room for writes again: free={}", ByteCount.show(usage.getFreeBytes()));
    }
    DiskUsage.Builder limited =
        usage.toBuilder().setMinFreeBytes(kept).setWritableBytes(full ? 0 : room);
    unwritable.ifPresent(why -> limited.setError(why).setWritableBytes(0));
    return limited.build();
  }

  /** The bytes that fit above {@code min-free-disk}; unlimited if the disk cannot be measured. */
  long writableBytes() {
    DiskUsage usage = measure();
    return usage.hasWritableBytes() ? usage.getWritableBytes() : Long.MAX_VALUE;
  }

  void register(MeterRegistry metrics) {
    Gauge.builder("byssus.disk.writable.bytes", this::writableOrNaN)
        .description("Bytes that can be written to a server before it reaches min-free-disk")
        .tag("disk", "data")
        .register(metrics);
  }

  private double writableOrNaN() {
    DiskUsage usage = measure();
    return usage.hasWritableBytes() ? usage.getWritableBytes() : Double.NaN;
  }
}
