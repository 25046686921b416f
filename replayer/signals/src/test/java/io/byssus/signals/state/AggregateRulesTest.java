package io.byssus.signals.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.testkit.RandomRuns;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("random")
final class AggregateRulesTest {
  @Test
  void windowsAreExactUnderKillsAndSmallBudgets() {
    RandomRuns.of("trailing windows", 20, 5_000)
        .run(seed -> new WindowsModel(new Random(seed.random().nextLong()), "").run());
  }

  static Stream<String> rules() {
    return Stream.concat(
        Stream.of(AggregateRules.Rule.values()).map(Enum::name), WindowsModel.OUTER_RULES.stream());
  }

  @ParameterizedTest
  @MethodSource("rules")
  void eachRuleIsNeeded(String rule) {
    assertThrows(
        AssertionError.class,
        () -> {
          for (int seed = 0; seed < 200; seed++) {
            new WindowsModel(new Random(seed), rule).run();
          }
        });
  }

  @Test
  void aChangeCostsAsManyOperationsInALargeGroupAsInASmallOne() {
    long small = operationsToRemoveTheExtremes(20);
    long large = operationsToRemoveTheExtremes(3_000);
    assertTrue(large <= small * 1.1, large + " operations against " + small);
  }

  /** Each removal takes a minimum, a maximum, the top value or the last value. */
  private static long operationsToRemoveTheExtremes(int rows) {
    String values =
        Stream.of("count", "sum", "avg", "min", "max", "distinct", "top", "last")
            .map("{name: the_%1$s, compute: %1$s, of: row.n, most: 2}"::formatted)
            .collect(Collectors.joining(","));
    var spec = AggregateTask.spec("from: shop, table: a.b, by: row.k, values: [" + values + "]");
    var task =
        new AggregateTask(
            spec,
            Set.of(),
            PartitionState.STEP_BUDGET,
            new CountingStore(),
            new CountingStore(),
            step -> assertEquals(1, step.results().size()));
    for (int n = 0; n < rows; n++) {
      task.add(new KeptEvent(1, "" + n, AggregateRules.ITEM, (n + "\n").repeat(8).strip()), 1);
    }
    long before = task.store.operations;
    for (int n : new int[] {0, 1, 2, rows - 1, rows - 2, rows - 3}) {
      task.add(new KeptEvent(2, "" + n, AggregateRules.ROW_LEFT, ""), 2);
    }
    return task.store.operations - before;
  }
}
