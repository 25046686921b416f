package io.byssus.replayer.guard;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.ThreadInfo;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;

/** What the JVM knows about its heap. */
final class Heap {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  /** The old generation, or the whole heap of a collector without generations. */
  private static final MemoryPoolMXBean TENURED =
      ManagementFactory.getMemoryPoolMXBeans().stream()
          .filter(pool -> pool.getType() == MemoryType.HEAP)
          .max(
              Comparator.comparing(MemoryPoolMXBean::isUsageThresholdSupported)
                  .thenComparingLong(pool -> pool.getUsage().getMax()))
          .orElseThrow();

  private Heap() {}

  /** The room for objects that live long. */
  static long capacity() {
    long max = TENURED.getUsage().getMax();
    return max > 0 ? max : Runtime.getRuntime().maxMemory();
  }

  /** The used part of the {@link #capacity}, garbage included. */
  static long used() {
    return TENURED.getUsage().getUsed();
  }

  /** The part of the {@link #capacity} that its last collection has left in use. */
  static long usedAfterLastCollection() {
    return TENURED.getCollectionUsage() == null ? 0 : TENURED.getCollectionUsage().getUsed();
  }

  /** Collects all garbage, which stops the process briefly, and returns what is left. */
  static long collect() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  static long allocatedByThisThread() {
    return THREADS.getCurrentThreadAllocatedBytes();
  }

  /** The bytes that each thread has allocated, by its name. */
  static Map<String, Long> allocatedByThreads() {
    long[] ids = THREADS.getAllThreadIds();
    long[] bytes = THREADS.getThreadAllocatedBytes(ids);
    ThreadInfo[] threads = THREADS.getThreadInfo(ids);
    Map<String, Long> byName = new HashMap<>();
    for (int i = 0; i < ids.length; i++) {
      if (threads[i] != null) {
        byName.merge(threads[i].getThreadName(), bytes[i], Long::sum);
      }
    }
    return byName;
  }
}
