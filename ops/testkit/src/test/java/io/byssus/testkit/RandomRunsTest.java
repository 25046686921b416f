package io.byssus.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RandomRunsTest {
  private final List<Long> seeds = new ArrayList<>();
  private String given;

  @BeforeEach
  void forgetTheSeedOfThisRun() {
    given = System.clearProperty(Seed.PROPERTY);
  }

  @AfterEach
  void putItBack() {
    if (given == null) {
      System.clearProperty(Seed.PROPERTY);
    } else {
      System.setProperty(Seed.PROPERTY, given);
    }
  }

  private int run(String asked) {
    return new RandomRuns("a test", 3, 100, asked).run(seed -> seeds.add(seed.value()));
  }

  @Test
  void aTestDoesItsUsualRunsEachWithASeedOfItsOwn() {
    assertEquals(3, run("usual"));
    assertEquals(3, new HashSet<>(seeds).size());
  }

  @Test
  void allRunsOrANumberOfThemCanBeRequested() {
    assertEquals(100, run("all"));
    assertEquals(2, run("2"));
    assertEquals(250, run("250"));
    assertEquals(352, seeds.size());
  }

  @Test
  void aGivenSeedIsRunOnceOrAsOftenAsAskedFor() {
    System.setProperty(Seed.PROPERTY, "7");
    assertEquals(1, run("all"));
    assertEquals(1, run("usual"));
    assertEquals(3, run("3"));
    assertEquals(List.of(7L, 7L, 7L, 7L, 7L), seeds);
  }

  @Test
  void theFirstRunThatFailsEndsThemAndItsErrorNamesTheSeed() {
    Exception cause = new Exception("broken");
    AssertionError failure =
        assertThrows(
            AssertionError.class,
            () ->
                new RandomRuns("a test", 5, 5, "all")
                    .run(
                        seed -> {
                          seeds.add(seed.value());
                          if (seeds.size() == 2) {
                            throw cause;
                          }
                        }));
    assertEquals(2, seeds.size());
    assertSame(cause, failure.getCause());
    assertEquals(
        "a test, run 2, replay with -Dseed=" + seeds.get(1) + ": broken", failure.getMessage());
  }

  @Test
  void whatIsNoNumberOfRunsIsRefused() {
    for (String wrong : List.of("", "0", "-1", "many", "99999999999")) {
      IllegalArgumentException refused =
          assertThrows(IllegalArgumentException.class, () -> run(wrong));
      assertTrue(refused.getMessage().startsWith("-Druns=" + wrong + " is"), refused::getMessage);
    }
  }
}
