package io.byssus.ci;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The records that {@code TestPlan} in {@code ops/testkit} appends while the slow tests run.
 *
 * @param cut the classes that did not start before their deadline
 */
record Journal(Set<String> cut, List<Run> runs) {
  /** The interval in which a class held a slot or a method ran, in milliseconds since the epoch. */
  record Run(String name, long start, long end) {}

  static Journal read(Path file) throws IOException {
    Set<String> cut = new HashSet<>();
    List<Run> runs = new ArrayList<>();
    for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
      String[] fields = line.split(" ", -1);
      if (fields[0].equals("cut")) {
        cut.add(fields[1]);
      } else {
        runs.add(new Run(fields[1], Long.parseLong(fields[2]), Long.parseLong(fields[3])));
      }
    }
    return new Journal(cut, runs);
  }

  /**
   * Returns the measured cost of a test in seconds, or 0 if it did not run. Each moment is divided
   * among the classes that ran in it, so the costs of all classes add up to the elapsed time.
   */
  double seconds(SlowTest test) {
    List<Run> classes = runs.stream().filter(run -> !run.name().contains("#")).toList();
    TreeSet<Long> moments = new TreeSet<>();
    runs.forEach(run -> moments.addAll(List.of(run.start(), run.end())));
    double millis = 0;
    for (Run own : runs.stream().filter(run -> run.name().equals(test.name())).toList()) {
      for (long from : moments.subSet(own.start(), own.end())) {
        long running = classes.stream().filter(c -> c.start() <= from && from < c.end()).count();
        millis += (double) (moments.higher(from) - from) / Math.max(running, 1);
      }
    }
    return millis / 1000;
  }
}
