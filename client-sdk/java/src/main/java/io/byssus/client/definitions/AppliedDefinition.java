package io.byssus.client.definitions;

import java.util.List;

/**
 * What became of one applied document.
 *
 * @param definition the definition after it; where it was only checked, without a new generation
 * @param change what applying it changed, or would change
 * @param warnings what is allowed, and may surprise: a sentence each
 * @param inPlace whether only connection settings or the placement have {@code CHANGED}, so that
 *     the current generation continues; see {@link GenerationDescription#isReconnecting}
 */
public record AppliedDefinition(
    DefinitionDescription definition,
    DefinitionChange change,
    List<String> warnings,
    boolean inPlace) {
  /** Copies the list. */
  public AppliedDefinition {
    warnings = List.copyOf(warnings);
  }

  /** A result that is not a change in place. */
  public AppliedDefinition(
      DefinitionDescription definition, DefinitionChange change, List<String> warnings) {
    this(definition, change, warnings, false);
  }
}
