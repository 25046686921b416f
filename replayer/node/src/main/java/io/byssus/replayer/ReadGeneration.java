package io.byssus.replayer;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.Family;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.definitions.yaml.PlacementSettings;
import io.byssus.proto.definitions.v1.GenerationState;
import java.util.Map;
import java.util.Optional;

/**
 * A stored generation as this replayer understands it.
 *
 * @param generation the generation; without a spec where nobody here can read it
 * @param family who runs it; empty where nobody here can
 * @param problem why nobody can; empty: somebody can
 * @param settings those of its definition
 */
record ReadGeneration(
    RunnableGeneration generation, Optional<Family> family, String problem, Settings settings) {
  /**
   * What all generations of a definition share.
   *
   * @param alertLimits those of its newest text
   * @param placement that of its newest text
   * @param digest changes with a text, a pause, or the state of a generation
   */
  record Settings(
      Map<String, Long> alertLimits,
      PlacementSettings placement,
      boolean runsInConnect,
      long digest) {
    /** For a definition that cannot be read here, and so may have connectors. */
    static final Settings UNKNOWN = new Settings(Map.of(), PlacementSettings.DEFAULT, true, 0);
  }

  ReadGeneration(RunnableGeneration generation, Optional<Family> family, String problem) {
    this(generation, family, problem, Settings.UNKNOWN);
  }

  int number() {
    return generation.number();
  }

  /** The owner of its connectors: itself, or its definition. */
  String connectorOwner() {
    DefinitionName definition = generation.definition();
    return family.filter(runs -> runs.keepsConnectors(definition.kind())).isPresent()
        ? definition.name()
        : Integer.toUnsignedString(number());
  }

  /** Whether it must not run, because the log was replaced after it was created. */
  boolean frozen() {
    return generation.frozen();
  }

  /** Whether a replayer is to run it. */
  boolean runs() {
    return !removing()
        && !frozen()
        && (!generation.paused() || family.filter(Family::runsWhilePaused).isPresent());
  }

  /** Whether its run may be closed while it has no work. */
  boolean canSleep() {
    return !settings.placement().stayAwake()
        && family.filter(runs -> runs.canSleep(generation)).isPresent();
  }

  /** Whether what it has left is to be removed. */
  boolean removing() {
    return generation.state() == GenerationState.REMOVING;
  }
}
