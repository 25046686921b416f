package io.byssus.systemtests.answers;

import io.byssus.systemtests.counting.Choices;
import io.byssus.systemtests.counting.Engine;
import io.byssus.testkit.Seed;
import java.util.List;
import java.util.Optional;

/** The database and the actions of one run. The seed also decides their tables and columns. */
record Plan(Seed seed, Engine engine, List<Action> actions) {
  /**
   * The kind of pipeline that a plan needs.
   *
   * @param ownPublication whether capture has a read-only login and the application's publication
   */
  record Setup(Engine engine, boolean ownPublication) {}

  /** Returns empty if the engine has none of the allowed actions. */
  static Optional<Plan> draw(Seed seed, Engine engine, List<Action> allowed, int steps) {
    List<Action> possible =
        allowed.stream()
            .filter(it -> engine == Engine.POSTGRESQL || !it.editsPublication())
            .toList();
    return possible.isEmpty()
        ? Optional.empty()
        : Optional.of(new Plan(seed, engine, Choices.draw(seed, engine, possible, steps)));
  }

  Setup setup() {
    return new Setup(
        engine,
        engine == Engine.POSTGRESQL
            && actions.stream()
                .anyMatch(it -> it.editsPublication() || it == Action.REVOKE_SELECT));
  }

  @Override
  public String toString() {
    return "-Dseed=%d -Ddatabases=%s -Dsteps=%d %s"
        .formatted(seed.value(), engine.setting(), actions.size(), actions);
  }
}
