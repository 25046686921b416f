package io.byssus.systemtests.counting;

import io.byssus.testkit.Seed;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** The database and the actions of one run. */
record Plan(Seed seed, Engine engine, List<Action> actions) {
  /** Draws different actions. Consecutive seeds include each of the allowed ones in turn. */
  static Plan draw(Seed seed, Engine engine, List<Action> allowed, int steps) {
    var random = new Random(seed.part(engine.ordinal()).value());
    List<Action> others = new ArrayList<>(allowed);
    int offset = engine.ordinal() * allowed.size() / Engine.values().length;
    Action inTurn = others.remove(Math.floorMod(seed.value() + offset, others.size()));
    Collections.shuffle(others, random);
    List<Action> actions = new ArrayList<>(others.subList(0, Math.min(steps - 1, others.size())));
    actions.add(random.nextInt(actions.size() + 1), inTurn);
    return new Plan(seed, engine, List.copyOf(actions));
  }

  @Override
  public String toString() {
    return "-Dseed=%d -Ddatabases=%s %s".formatted(seed.value(), engine.setting(), actions);
  }
}
