package io.byssus.definitions;

import io.byssus.runtime.config.SettingReference;

/**
 * What a definition is found by.
 *
 * @param kind such as ChangeSource
 * @param name unique within the kind
 */
public record DefinitionName(String kind, String name) {
  /** What a setting names. */
  public static DefinitionName of(SettingReference reference) {
    return new DefinitionName(reference.kind(), reference.name());
  }

  @Override
  public String toString() {
    return kind + " " + name;
  }
}
