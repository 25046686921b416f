package io.byssus.client.definitions;

import java.util.List;

/**
 * The result of pausing a definition.
 *
 * @param definition the paused definition
 * @param warnings what other systems must retain until it resumes: a sentence each
 */
public record PausedDefinition(DefinitionDescription definition, List<String> warnings) {
  /** Copies the list. */
  public PausedDefinition {
    warnings = List.copyOf(warnings);
  }
}
