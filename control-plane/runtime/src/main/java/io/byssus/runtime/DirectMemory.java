package io.byssus.runtime;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;

/** What the JVM may take for buffers outside of the heap. */
public final class DirectMemory {
  private DirectMemory() {}

  /** The bound of this process: as much as the heap, where the JVM is not told. */
  public static long maxBytes() {
    long told =
        Long.parseLong(
            ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                .getVMOption("MaxDirectMemorySize")
                .getValue());
    return told == 0 ? Runtime.getRuntime().maxMemory() : told;
  }
}
