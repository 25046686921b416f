package io.byssus.runtime;

import io.byssus.proto.admin.v1.DiskUsage;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * Measures the file system that holds a directory. It has no thread: the trend comes from the calls
 * of {@link #measure}. Thread-safe.
 */
public final class DiskMeter {
  private final Path directory;
  private final LongSupplier nanos;
  private final DiskTrend trend = new DiskTrend();
  private FileStore store;

  /** The directory need not exist yet; its nearest existing parent is measured instead. */
  public DiskMeter(Path directory, LongSupplier nanos) {
    this.directory = directory.toAbsolutePath().normalize();
    this.nanos = nanos;
  }

  /** The space now, for three system calls. A failure is returned in the field {@code error}. */
  public synchronized DiskUsage measure() {
    DiskUsage.Builder usage = DiskUsage.newBuilder().setPath(directory.toString());
    try {
      if (store == null) {
        store = Files.getFileStore(nearestExisting());
      }
      long free = store.getUsableSpace();
      usage.setFreeBytes(free);
      usage.setTotalBytes(store.getTotalSpace() - store.getUnallocatedSpace() + free);
      trend.fullInSeconds(nanos.getAsLong(), free).ifPresent(usage::setFullInSeconds);
    } catch (IOException e) {
      store = null;
      usage.clearFreeBytes().setError("its space cannot be measured: " + e.getMessage());
    }
    return usage.build();
  }

  private Path nearestExisting() {
    Path path = directory;
    while (path.getParent() != null && Files.notExists(path)) {
      path = path.getParent();
    }
    return path;
  }

  /**
   * Exports the measurements.
   *
   * @param disk the value of the label {@code disk}, such as {@code data}
   */
  public Meters register(MeterRegistry registry, String disk) {
    return register(registry, disk, this::measure);
  }

  /** Exports measurements that are taken elsewhere. */
  public static Meters register(MeterRegistry registry, String disk, Supplier<DiskUsage> source) {
    return new Meters(registry, "disk", disk)
        .gauge(
            "byssus.disk.free.bytes",
            "Free space on a monitored disk",
            () -> measured(source, DiskUsage::getFreeBytes))
        .gauge(
            "byssus.disk.size.bytes",
            "Used plus free space on a monitored disk",
            () -> measured(source, DiskUsage::getTotalBytes))
        .seconds(
            "byssus.disk.full.in",
            "Time until a disk is full if usage grows as in the last ten minutes; NaN if over 30"
                + " days",
            () ->
                measured(
                    source, now -> now.hasFullInSeconds() ? now.getFullInSeconds() : Double.NaN));
  }

  private static double measured(Supplier<DiskUsage> source, ToDoubleFunction<DiskUsage> value) {
    DiskUsage usage = source.get();
    return usage.getTotalBytes() == 0 ? Double.NaN : value.applyAsDouble(usage);
  }
}
