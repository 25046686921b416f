package io.byssus.views.pipeline;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ViewModelTest {
  private static final int ENOUGH_TO_FIND = 20_000;

  @Test
  @Tag("random")
  void whateverHappensDocumentsEqualTheDatabaseAndNeverGoBack() {
    int runs =
        RandomRuns.of("ViewModelTest", 550, 150_000)
            .run(seed -> ViewModel.run(seed, Set.of(), Optional.empty()));
    assertTrue(runs > 0);
  }

  @Test
  @Tag("random")
  void theSameHoldsForJoinsByValue() {
    int runs = RandomRuns.of("ViewModelTest.byValue", 250, 100_000).run(ViewModel::runByValue);
    assertTrue(runs > 0);
  }

  @Test
  @Tag("random")
  void inEpochsEveryDocumentEqualsTheDatabaseAtOneCommit() {
    int runs =
        RandomRuns.of("ViewModelTest.epochs", 250, 100_000)
            .run(
                seed ->
                    ViewModel.runInEpochs(
                        seed.value() % 3 == 0 ? ModelViews.BY_VALUE : ModelViews.ALL,
                        seed,
                        Set.of()));
    assertTrue(runs > 0);
  }

  @ParameterizedTest
  @EnumSource(ViewRule.class)
  void noRuleCanBeLeftOut(ViewRule rule) {
    OptionalLong found =
        LongStream.range(rule.knownSeed, rule.knownSeed + ENOUGH_TO_FIND)
            .filter(seed -> goesWrong(seed, rule))
            .findFirst();
    System.out.println("view model: without " + rule + " wrong with seed=" + found);
    assertTrue(found.isPresent(), "nothing goes wrong where not: " + rule.text);
  }

  private static boolean goesWrong(long seed, ViewRule rule) {
    try {
      if (rule.isOfEpochs()) {
        ViewModel.runInEpochs(ModelViews.ALL, new Seed(seed), Set.of(rule));
      } else {
        ViewModel.run(new Seed(seed), Set.of(rule), Optional.empty());
      }
      return false;
    } catch (ViewModel.Wrong e) {
      return true;
    }
  }
}
