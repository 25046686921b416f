package io.byssus.definitions.yaml;

import io.byssus.definitions.DefinitionName;
import io.byssus.runtime.config.SettingReference;
import java.util.List;

/**
 * A definition that its kind finds nothing wrong with.
 *
 * @param name what it is found by
 * @param line where its document begins in the text
 * @param yaml the document
 * @param spec as its kind reads it
 * @param references where it names the definitions that it reads from
 */
public record CheckedDefinition(
    DefinitionName name, int line, String yaml, Object spec, List<SettingReference> references) {
  public CheckedDefinition {
    references = List.copyOf(references);
  }

  /** The definitions that it reads from. */
  public List<DefinitionName> inputs() {
    return references.stream().map(DefinitionName::of).distinct().toList();
  }
}
