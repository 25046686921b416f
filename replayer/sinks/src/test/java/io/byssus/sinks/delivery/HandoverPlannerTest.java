package io.byssus.sinks.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.sinks.delivery.Alignment.Comparison;
import io.byssus.sinks.delivery.HandoverPlanner.Gap;
import io.byssus.sinks.delivery.HandoverPlanner.Obstacle;
import io.byssus.sinks.delivery.HandoverPlanner.Shape;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HandoverPlannerTest {
  private static final long MINUTE = 60_000;
  private static final int OLD = 0;
  private static final int NEW = 1;
  private static final long LOAD_END = 5;

  private static final long COMPLETE_MS = 7;
  private static final long START = 1_000;

  private final List<Optional<Shape>> shapes = Arrays.asList(Optional.empty(), Optional.empty());
  private Obstacle obstacle = Obstacle.BACKLOG;
  private long captured;
  private Optional<HandoverPlanner.Progress> cut = Optional.empty();
  private final long[] lags = new long[2];
  private final HandoverPlanner planner = new HandoverPlanner(OLD, NEW, new Outputs());

  @Test
  void aStalledOldGenerationIsLeftAndAllChangesSinceTheFirstLoadAreRecent() {
    lags[OLD] = 10;
    assertFalse(steps(0));
    lags[OLD] = 20;
    assertFalse(steps(3 * MINUTE - 1));
    assertTrue(steps(3 * MINUTE));
    assertEquals(Optional.of(new Gap(COMPLETE_MS, START)), planner.gap());
    Cursor planned = planner.plan(0, Cursor.storing(OLD, 0), false, 0);
    assertEquals(LOAD_END, planned.handover().orElseThrow().newRecent());
  }

  @Test
  void aSlowOldGenerationIsAwaited() {
    for (int minute = 0; minute < 10; minute++) {
      lags[OLD] = 10L - minute;
      assertFalse(steps(minute * MINUTE));
    }
    lags[OLD] = 0;
    assertTrue(steps(20 * MINUTE));
    assertEquals(Optional.empty(), planner.gap());
  }

  @Test
  void aStalledNewGenerationIsAwaitedAndNamed() {
    lags[NEW] = 10;
    assertFalse(steps(0));
    assertFalse(steps(60 * MINUTE));
    assertEquals(NEW, planner.awaited());
    assertEquals(Duration.ofHours(1), planner.stalledFor(START + 60 * MINUTE));
  }

  @Test
  void theOldOutputIsAwaitedAgainAfterACommonCut() {
    cut = Optional.of(() -> false);
    assertFalse(steps(0));
    lags[OLD] = 1;
    cut = Optional.of(() -> true);
    assertFalse(steps(1));
    lags[OLD] = 0;
    assertTrue(steps(2));
    assertEquals(Optional.empty(), planner.gap());
  }

  @Test
  void withoutACommonCutAllChangesSinceTheFirstLoadAreRecent() {
    cut = Optional.of(() -> false);
    assertFalse(steps(0));
    assertFalse(steps(3 * MINUTE - 1));
    assertTrue(steps(3 * MINUTE));
    assertTrue(planner.gap().isPresent());
    Cursor planned = planner.plan(0, Cursor.storing(OLD, 0), false, 0);
    assertEquals(LOAD_END, planned.handover().orElseThrow().newRecent());
  }

  @Test
  void aStoppedSourceIsLeftEarlyIfTheOutputsCanBeCompared() {
    stopSource("a", "a");
    assertFalse(steps(19_999));
    assertTrue(steps(20_000));
    assertEquals(Comparison.ROWS, planner.comparison());
    assertEquals(Optional.of(new Gap(COMPLETE_MS, START)), planner.gap());
  }

  @Test
  void aStoppedSourceIsAwaitedForThreeMinutesIfTheShapesDiffer() {
    stopSource("a", "b");
    assertFalse(steps(3 * MINUTE - 1));
    assertTrue(steps(3 * MINUTE));
    assertEquals(Comparison.NONE, planner.comparison());
    assertEquals(Optional.of(new Gap(COMPLETE_MS, START)), planner.gap());
  }

  @Test
  void aSourceThatCatchesUpIsAwaited() {
    stopSource("a", "a");
    obstacle = Obstacle.SOURCE;
    for (int minute = 1; minute < 10; minute++) {
      captured++;
      assertFalse(steps(minute * MINUTE));
    }
  }

  @Test
  void aMigrationDuringTheHandoverPreventsTheComparison() {
    stopSource("a", "a");
    shapes.replaceAll(any -> shape("b", 0));
    lags[OLD] = 0;
    assertTrue(steps(1));
    assertEquals(Comparison.NONE, planner.comparison());
  }

  @Test
  void anOutputThatStalledBeforeTheLastSnapshotIsNotCompared() {
    shapes.replaceAll(any -> shape("a", COMPLETE_MS));
    lags[OLD] = 1;
    assertFalse(steps(0));
    assertTrue(steps(3 * MINUTE));
    assertEquals(Comparison.NONE, planner.comparison());
  }

  @Test
  void aHandoverOfRelease4SendsOnlyLastStates() {
    Cursor cursor = Cursor.decode("1,10,5,0,0,0,2,99,6,7,8,9,0");
    assertEquals(Alignment.none(8, 9), cursor.handover().orElseThrow().alignment());
    assertEquals("1,10,5,0,0,0,2,99,6,7,8,9,0,8,9,0,0", cursor.encode());
  }

  private void stopSource(String oldShape, String newShape) {
    shapes.set(OLD, shape(oldShape, 0));
    shapes.set(NEW, shape(newShape, 0));
    obstacle = Obstacle.STOPPED_SOURCE;
    lags[OLD] = 1;
    assertFalse(steps(0));
  }

  private static Optional<Shape> shape(String part, long sinceMs) {
    return Optional.of(new Shape(Comparison.ROWS, List.of(part), sinceMs));
  }

  private boolean steps(long nowMs) {
    for (int i = 0; i < 4; i++) {
      if (planner.step(START + nowMs)) {
        return true;
      }
    }
    return false;
  }

  private final class Outputs implements HandoverPlanner.Outputs {
    @Override
    public List<Long> ends(int generation) {
      return List.of(100L);
    }

    @Override
    public List<Long> loadEnds(int generation) {
      return List.of(LOAD_END);
    }

    @Override
    public boolean runs(int generation) {
      return true;
    }

    @Override
    public Optional<HandoverPlanner.Progress> commonCut() {
      return cut.map(any -> () -> cut.orElseThrow().getAsBoolean());
    }

    @Override
    public Optional<Shape> shape(int generation) {
      return shapes.get(generation);
    }

    @Override
    public HandoverPlanner.Progress clock(int generation) {
      return new HandoverPlanner.Progress() {
        @Override
        public boolean getAsBoolean() {
          return lag() == 0;
        }

        @Override
        public long lag() {
          return lags[generation];
        }

        @Override
        public long captured() {
          return captured;
        }

        @Override
        public Obstacle obstacle() {
          return obstacle;
        }

        @Override
        public long completeUntilMs() {
          return COMPLETE_MS;
        }
      };
    }
  }
}
