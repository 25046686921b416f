package io.byssus.cluster;

import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The processes of a cluster, by name. Thread-safe except for {@link #add}. */
final class ChildProcesses implements AutoCloseable {
  private final Map<String, ChildProcess> byName = new LinkedHashMap<>();

  void add(ChildProcess process) {
    byName.put(process.name(), process);
  }

  ChildProcess get(String name) {
    return byName.get(name);
  }

  long loggedBytes() {
    return byName.values().stream().mapToLong(process -> process.log().toFile().length()).sum();
  }

  /** Returns the last lines of each process that has been started. */
  String logTails(int lines) {
    StringBuilder text = new StringBuilder();
    for (ChildProcess process : byName.values()) {
      if (Files.exists(process.log())) {
        text.append("--- ").append(process.name()).append(process.exitSuffix()).append('\n');
        text.append(process.logTail(lines)).append('\n');
      }
    }
    return text.toString();
  }

  /** Kills every process, even if killing one of them fails. */
  @Override
  public void close() {
    List<RuntimeException> failures = new ArrayList<>();
    for (ChildProcess process : byName.values()) {
      try {
        process.kill();
      } catch (RuntimeException e) {
        failures.add(e);
      }
    }
    if (!failures.isEmpty()) {
      RuntimeException first = failures.remove(0);
      failures.forEach(first::addSuppressed);
      throw first;
    }
  }
}
