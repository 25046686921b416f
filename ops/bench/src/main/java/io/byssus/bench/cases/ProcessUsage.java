package io.byssus.bench.cases;

import io.byssus.runtime.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Reads the CPU time and the threads of JVMs from Linux's {@code /proc}. */
final class ProcessUsage {
  private ProcessUsage() {}

  /** The cores used over a period. Omits the JIT compilers, which stay busy for minutes. */
  static double cores(List<ProcessHandle> processes, Duration length)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    long before = cpuNanos(processes);
    Await.pause(length);
    return (double) (cpuNanos(processes) - before) / (System.nanoTime() - start);
  }

  /** The number of threads of all processes together. */
  static int threadCount(List<ProcessHandle> processes) throws IOException {
    int count = 0;
    for (ProcessHandle process : processes) {
      count += threads(process).size();
    }
    return count;
  }

  private static List<Path> threads(ProcessHandle process) throws IOException {
    try (var threads = Files.list(Path.of("/proc/" + process.pid() + "/task"))) {
      return threads.toList();
    }
  }

  /** Whether this operating system has the files. */
  static boolean isAvailable() {
    return Files.exists(Path.of("/proc/self/schedstat"));
  }

  /** The CPU time so far, without that of the JIT compilers. */
  static long cpuNanos(List<ProcessHandle> processes) throws IOException {
    return CostedLoad.cpuNanos(processes) - threadNanos(processes, "CompilerThre");
  }

  /** The CPU time of the children of this process that have ended. */
  static long endedChildrenNanos() throws IOException {
    String stat = Files.readString(Path.of("/proc/self/stat"));
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    // The fields cutime and cstime, in ticks of 10 ms.
    return (Long.parseLong(fields[13]) + Long.parseLong(fields[14])) * 10_000_000;
  }

  /** The CPU time of the running threads whose names contain a text. */
  static long threadNanos(List<ProcessHandle> processes, String name) throws IOException {
    long nanos = 0;
    for (ProcessHandle process : processes) {
      for (Path thread : threads(process)) {
        nanos += nanosIfNamed(thread, name);
      }
    }
    return nanos;
  }

  private static long nanosIfNamed(Path thread, String name) throws IOException {
    try {
      return Files.readString(thread.resolve("comm")).contains(name)
          ? Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", 2)[0])
          : 0;
    } catch (IOException e) {
      // A thread that ends between opening and reading its file causes no NoSuchFileException.
      if (Files.exists(thread)) {
        throw e;
      }
      return 0;
    }
  }
}
