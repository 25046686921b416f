package io.byssus.client.definitions;

import java.util.List;
import java.util.Optional;

/**
 * What became of one applied document.
 *
 * @param definition the definition after it; where it was only checked, without a new generation
 * @param change what applying it changed, or would change
 * @param warnings what is allowed, and may surprise: a sentence each
 * @param inPlace whether only connection settings or the placement have {@code CHANGED}, so that
 *     the current generation continues; see {@link GenerationDescription#isReconnecting}
 * @param schemaProblems where a new or changed definition does not fit the current tables of its
 *     inputs. It is applied nevertheless, and waits for their migration
 * @param unchecked why a new or changed definition could not be compared with its tables
 */
public record AppliedDefinition(
    DefinitionDescription definition,
    DefinitionChange change,
    List<String> warnings,
    boolean inPlace,
    List<DefinitionProblem> schemaProblems,
    Optional<String> unchecked) {
  /** Copies the lists. */
  public AppliedDefinition {
    warnings = List.copyOf(warnings);
    schemaProblems = List.copyOf(schemaProblems);
  }
}
