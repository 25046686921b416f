package io.byssus.cluster;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The JVM that a process is given.
 *
 * @param heapMebibytes the largest heap
 * @param flags flags beside the heap
 */
public record JvmShape(int heapMebibytes, List<String> flags) {
  /**
   * Eight JVMs that start at once on two cores and live for a minute: quick compilation beats good
   * code. The demo as a whole took 89 seconds of processor time so, and 133 with both compilers.
   */
  private static final List<String> SHORT_LIVED =
      List.of(
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:-BytecodeVerificationRemote",
          "-XX:ArchiveRelocationMode=0",
          "-Xlog:cds*=off",
          "-Dio.grpc.netty.shaded.io.netty.leakDetection.level=disabled");

  /** What the launcher gives the roles. */
  private static final List<String> LONG_LIVED =
      List.of("-XX:+UseParallelGC", "-Dio.grpc.netty.shaded.io.netty.leakDetection.level=disabled");

  private static final Path LARGE_PAGES = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");

  /** Checks the heap. */
  public JvmShape {
    if (heapMebibytes < 1) {
      throw new IllegalArgumentException("heapMebibytes must be at least 1, got " + heapMebibytes);
    }
    flags = List.copyOf(flags);
  }

  /**
   * For processes that live for a minute, many on one machine: starts quickly, runs slowly. They
   * start from this JVM's class-data archive, if it has one.
   */
  public static JvmShape shortLived(int heapMebibytes) {
    return new JvmShape(heapMebibytes, SHORT_LIVED)
        .withFlags(
            ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(flag -> flag.startsWith("-XX:SharedArchiveFile="))
                .toList());
  }

  /** As in production: both compilers, and the collector that leaves them most of the processor. */
  public static JvmShape longLived(int heapMebibytes) {
    List<String> flags = new ArrayList<>(LONG_LIVED);
    if (largePagesForWhoAsks()) {
      flags.add("-XX:+UseTransparentHugePages");
    }
    return new JvmShape(heapMebibytes, flags);
  }

  JvmShape withFlags(List<String> more) {
    return new JvmShape(heapMebibytes, Stream.concat(flags.stream(), more.stream()).toList());
  }

  private static boolean largePagesForWhoAsks() {
    try {
      return Files.readString(LARGE_PAGES).contains("[madvise]");
    } catch (IOException e) {
      // Not a Linux, or one without them.
      return false;
    }
  }
}
