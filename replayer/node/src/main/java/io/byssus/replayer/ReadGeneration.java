package io.byssus.replayer;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.Family;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.proto.definitions.v1.GenerationState;
import java.util.Map;
import java.util.Optional;

/**
 * A stored generation as this replayer understands it.
 *
 * @param generation the generation; without a spec where nobody here can read it
 * @param family who runs it; empty where nobody here can
 * @param problem why nobody can; empty: somebody can
 * @param alertLimits those of its definition's newest text
 */
record ReadGeneration(
    RunnableGeneration generation,
    Optional<Family> family,
    String problem,
    Map<String, Long> alertLimits) {
  ReadGeneration(RunnableGeneration generation, Optional<Family> family, String problem) {
    this(generation, family, problem, Map.of());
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

  /** Whether what it has left is to be removed. */
  boolean removing() {
    return generation.state() == GenerationState.REMOVING;
  }
}
