package io.byssus.ci;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TestPlannerTest {
  private static final List<String> AREAS = List.of("store", "views", "signals");

  /** Sixty tests of 75 seconds: six or seven in each group, and twenty in each area. */
  private static final Catalog CATALOG =
      new Catalog(
          Map.of("families/", "signals", "families/views/", "views"),
          IntStream.range(0, 60)
              .mapToObj(i -> new SlowTest("T" + i, 75, i % 9, List.of(AREAS.get(i % 3))))
              .toList());

  private static TestPlanner planner(int step, Map<String, Integer> lines, String... trailers) {
    return new TestPlanner(CATALOG, new Change(step, "base", lines, List.of(trailers)));
  }

  private static List<String> names(List<Selection> selected, String reason) {
    return selected.stream()
        .filter(each -> each.reason().startsWith(reason))
        .map(each -> each.test().name())
        .toList();
  }

  @Test
  void withoutAChangeOnlyTheGroupOfTheStepRuns() {
    assertEquals(
        List.of("T2", "T11", "T20", "T29", "T38", "T47", "T56"),
        names(planner(2 * TestPlanner.GROUPS + 2, Map.of()).withinBudget(), ""));
  }

  @Test
  void theRestOfTheBudgetGoesToChangedTestsAndThenToTheChangedAreasInTurn() {
    var lines = Map.of("families/views/A.java", 9, "families/B.java", 90, "families/x/T3.java", 1);
    List<Selection> selected = planner(1, lines, "T6").withinBudget();
    assertEquals(List.of("T6"), names(selected, "commit trailer"));
    assertEquals(7, names(selected, "rotation").size());
    assertEquals(List.of("T3"), names(selected, "file changed"));
    // T10 is in the rotation already.
    assertEquals(List.of("T5", "T4", "T8", "T7", "T11", "T14", "T13"), names(selected, "area"));
    assertEquals(TestPlanner.BUDGET.toSeconds() / 75, selected.size());
  }

  @Test
  void onlyTestsThatFillTheBudgetAreCutToMeetTheTarget() {
    for (Selection each : planner(1, Map.of("pom.xml", 1), "T5").withinBudget()) {
      Duration deadline = each.deadline().orElseThrow();
      if (each.reason().equals("area store")) {
        assertTrue(deadline.plusSeconds(150).compareTo(TestPlanner.TARGET) < 0, each::toString);
      } else {
        assertEquals(TestPlanner.LAST_START, deadline);
      }
    }
  }

  @Test
  void theBudgetHoldsEvenIfTrailersNameEveryTest() {
    String[] all = CATALOG.tests().stream().map(SlowTest::name).toArray(String[]::new);
    List<Selection> selected = planner(1, Map.of(), all).withinBudget();
    assertEquals(TestPlanner.BUDGET.toSeconds() / 75, selected.size());
    assertEquals(7, names(selected, "rotation").size());
  }

  @Test
  void changedSelectsWholeAreasWithoutADeadline() {
    List<Selection> selected = planner(1, Map.of("families/views/A.java", 1)).changed();
    assertEquals(20, names(selected, "area views").size());
    assertEquals(20, selected.size());
    assertFalse(selected.stream().anyMatch(each -> each.deadline().isPresent()));
  }

  @Test
  void thePartsContainEveryTestOnce() {
    List<SlowTest> all = new ArrayList<>();
    for (int part = 1; part <= 4; part++) {
      List<Selection> selected = planner(part, Map.of()).part(part, 4);
      assertEquals(15, selected.size());
      selected.forEach(each -> all.add(each.test()));
    }
    assertTrue(all.containsAll(CATALOG.tests()));
  }
}
