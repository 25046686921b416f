package io.byssus.ci;

import static java.util.Comparator.comparingInt;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Selects the slow tests of a run. The result depends only on the catalog and the change. */
final class TestPlanner {
  /** Odd, so that runs reach every group even if the step always advances by two between them. */
  static final int GROUPS = 13;

  /** The time that a run may take. */
  static final Duration TARGET = Duration.ofMinutes(40);

  /** The estimated time of {@code mvn verify} and of the build that precedes the slow tests. */
  static final Duration OVERHEAD = Duration.ofMinutes(15);

  /** The total cost of a run's slow tests. The rest of the target is a margin. */
  static final Duration BUDGET = Duration.ofMinutes(21);

  /** The total cost of a group. The rest of the budget is for the change. */
  static final Duration GROUP_BUDGET = Duration.ofMinutes(15);

  /** Leaves the running tests 20 minutes before CI's limit of 90. */
  static final Duration LAST_START = Duration.ofMinutes(70);

  /** The reason for selecting a test that a commit names. */
  static final String TRAILER = "commit trailer";

  private final Catalog catalog;
  private final Change change;

  TestPlanner(Catalog catalog, Change change) {
    this.catalog = catalog;
    this.change = change;
  }

  /**
   * Returns the tests that fit into the budget, in the order in which they should start.
   *
   * <p>On a slow machine, the tests that only fill the budget are cut to meet the target. The
   * others are cut only to stay under CI's limit, because they would otherwise lose their turn.
   */
  List<Selection> withinBudget() {
    Map<SlowTest, String> required = new LinkedHashMap<>();
    int group = change.step() % GROUPS;
    catalog.tests().stream()
        .filter(test -> test.group() == group)
        .forEach(test -> required.put(test, "rotation group " + group));
    named().forEach(required::putIfAbsent);
    Map<SlowTest, String> candidates = new LinkedHashMap<>(required);
    affected().forEach(candidates::putIfAbsent);

    List<Selection> selected = new ArrayList<>();
    long left = BUDGET.toSeconds();
    for (var candidate : candidates.entrySet()) {
      SlowTest test = candidate.getKey();
      if (test.seconds() <= left) {
        left -= test.seconds();
        // Beside other tests, a test takes up to three times its cost.
        Duration deadline =
            required.containsKey(test)
                ? LAST_START
                : TARGET.minusMinutes(1).minusSeconds(3L * test.seconds());
        selected.add(new Selection(test, candidate.getValue(), Optional.of(deadline)));
      }
    }
    selected.sort(
        comparingInt((Selection each) -> required.containsKey(each.test()) ? 0 : 1)
            .thenComparingInt(each -> -each.test().seconds()));
    return selected;
  }

  /** Returns every test that the change names or affects. */
  List<Selection> changed() {
    Map<SlowTest, String> tests = new LinkedHashMap<>(named());
    affected().forEach(tests::putIfAbsent);
    return longestFirst(List.copyOf(tests.keySet())).stream()
        .map(test -> new Selection(test, tests.get(test), Optional.empty()))
        .toList();
  }

  /** Divides all tests into parts of similar cost, and returns one. Parts are numbered from 1. */
  List<Selection> part(int part, int parts) {
    int[] seconds = new int[parts];
    List<Selection> selected = new ArrayList<>();
    for (SlowTest test : longestFirst(catalog.tests())) {
      int cheapest = 0;
      for (int i = 1; i < parts; i++) {
        cheapest = seconds[i] < seconds[cheapest] ? i : cheapest;
      }
      seconds[cheapest] += test.seconds();
      if (cheapest == part - 1) {
        selected.add(new Selection(test, "part " + part + " of " + parts, Optional.empty()));
      }
    }
    return selected;
  }

  /** Returns the changed areas, the one with the most changed lines first. */
  List<String> changedAreas() {
    Map<String, Integer> lines = new TreeMap<>();
    change.lines().forEach((path, count) -> lines.merge(catalog.areaOf(path), count, Integer::sum));
    return lines.keySet().stream().sorted(comparingInt(area -> -lines.get(area))).toList();
  }

  private Map<SlowTest, String> named() {
    Map<SlowTest, String> tests = new LinkedHashMap<>();
    catalog.tests().stream()
        .filter(test -> change.trailers().stream().anyMatch(test::isNamed))
        .forEach(test -> tests.put(test, TRAILER));
    return tests;
  }

  /** Returns the tests whose file changed, and then one test of each changed area in turn. */
  private Map<SlowTest, String> affected() {
    Map<SlowTest, String> tests = new LinkedHashMap<>();
    catalog.tests().stream()
        .filter(test -> changedLines(test) > 0)
        .sorted(comparingInt(test -> -changedLines(test)))
        .forEach(test -> tests.put(test, "file changed"));
    Map<String, List<SlowTest>> byArea = new LinkedHashMap<>();
    for (String area : changedAreas()) {
      List<SlowTest> own = new ArrayList<>(catalog.tests());
      own.removeIf(test -> !test.areas().contains(area));
      // Successive changes of an area start with different tests.
      Collections.rotate(own, -change.step());
      byArea.put(area, own);
    }
    for (int turn = 0; turn < catalog.tests().size(); turn++) {
      for (var area : byArea.entrySet()) {
        if (turn < area.getValue().size()) {
          tests.putIfAbsent(area.getValue().get(turn), "area " + area.getKey());
        }
      }
    }
    return tests;
  }

  private int changedLines(SlowTest test) {
    return change.lines().entrySet().stream()
        .filter(file -> file.getKey().endsWith("/" + test.className() + ".java"))
        .mapToInt(Map.Entry::getValue)
        .sum();
  }

  private static List<SlowTest> longestFirst(List<SlowTest> tests) {
    return tests.stream().sorted(comparingInt(test -> -test.seconds())).toList();
  }
}
