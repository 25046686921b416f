package io.byssus.systemtests.counting;

import io.byssus.testkit.Seed;
import java.util.List;

/** The database and the actions of one run. */
record Plan(Seed seed, Engine engine, List<Action> actions) {
  static Plan draw(Seed seed, Engine engine, List<Action> allowed, int steps) {
    return new Plan(seed, engine, Choices.draw(seed, engine, allowed, steps));
  }

  @Override
  public String toString() {
    return "-Dseed=%d -Ddatabases=%s %s".formatted(seed.value(), engine.setting(), actions);
  }
}
