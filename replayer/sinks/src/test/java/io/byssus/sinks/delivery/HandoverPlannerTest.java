package io.byssus.sinks.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class HandoverPlannerTest {
  private static final long MINUTE = 60_000;
  private static final int OLD = 0;
  private static final int NEW = 1;
  private static final long LOAD_END = 5;

  private final long[] lags = new long[2];
  private final HandoverPlanner planner = new HandoverPlanner(OLD, NEW, new Outputs());

  @Test
  void aStalledOldGenerationIsLeftAndAllChangesSinceTheFirstLoadAreRecent() {
    lags[OLD] = 10;
    assertFalse(steps(0));
    lags[OLD] = 20;
    assertFalse(steps(3 * MINUTE - 1));
    assertTrue(steps(3 * MINUTE));
    assertTrue(planner.abandoned());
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
    assertFalse(planner.abandoned());
  }

  @Test
  void aStalledNewGenerationIsAwaitedAndNamed() {
    lags[NEW] = 10;
    assertFalse(steps(0));
    assertFalse(steps(60 * MINUTE));
    assertEquals(NEW, planner.awaited());
    assertEquals(Duration.ofHours(1), planner.stalledFor(60 * MINUTE));
  }

  private boolean steps(long nowMs) {
    for (int i = 0; i < 4; i++) {
      if (planner.step(nowMs)) {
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
      };
    }
  }
}
