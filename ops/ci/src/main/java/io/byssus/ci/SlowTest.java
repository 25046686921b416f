package io.byssus.ci;

import java.util.List;

/**
 * A row of {@code .ci/tests.txt}.
 *
 * @param name {@code Class} for all slow tests of a class, or {@code Class#method}
 * @param seconds the time that the test adds to a run on two cores
 * @param group the rotation group, from 0 to {@link TestPlanner#GROUPS} - 1
 * @param areas the areas whose changes select the test
 */
record SlowTest(String name, int seconds, int group, List<String> areas) {
  SlowTest {
    if (!name.matches("\\w+(#\\w+)?")) {
      throw new IllegalArgumentException("test must be Class or Class#method, got " + name);
    }
    if (seconds < 1) {
      throw new IllegalArgumentException("seconds must be at least 1, got " + seconds);
    }
    if (group < 0 || group >= TestPlanner.GROUPS) {
      throw new IllegalArgumentException(
          "group must be from 0 to " + (TestPlanner.GROUPS - 1) + ", got " + group);
    }
    areas = List.copyOf(areas);
  }

  String className() {
    return name.split("#", -1)[0];
  }

  /** Returns whether {@code other} is this test's name or the name of its class. */
  boolean isNamed(String other) {
    return name.equals(other) || className().equals(other);
  }
}
