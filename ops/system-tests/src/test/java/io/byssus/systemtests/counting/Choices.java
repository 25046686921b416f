package io.byssus.systemtests.counting;

import io.byssus.testkit.Seed;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;

/** Chooses the databases and the actions of seeded runs. */
public final class Choices {
  private Choices() {}

  /** The constants that a system property lists, in any letter case. */
  public static <E extends Enum<E>> List<E> selected(String property, Class<E> type, Set<E> usual) {
    String names = System.getProperty(property);
    return names == null
        ? List.copyOf(usual)
        : Arrays.stream(names.toUpperCase(Locale.ROOT).split(",", -1))
            .map(name -> Enum.valueOf(type, name))
            .toList();
  }

  /** Draws different actions. Consecutive seeds include each of the allowed ones in turn. */
  public static <A> List<A> draw(Seed seed, Engine engine, List<A> allowed, int steps) {
    var random = new Random(seed.part(engine.ordinal()).value());
    List<A> others = new ArrayList<>(allowed);
    int offset = engine.ordinal() * allowed.size() / Engine.values().length;
    A inTurn = others.remove(Math.floorMod(seed.value() + offset, others.size()));
    Collections.shuffle(others, random);
    List<A> actions = new ArrayList<>(others.subList(0, Math.min(steps - 1, others.size())));
    actions.add(random.nextInt(actions.size() + 1), inTurn);
    return List.copyOf(actions);
  }
}
