package io.byssus.definitions;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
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

  /** The name of this definition's results as a table, {@code KIND/NAME}. */
  public String table() {
    return kind + "/" + name;
  }

  /** The error of a call that needs this definition to run while it is frozen. */
  public ByssusException frozenError() {
    return new ByssusException(
        ErrorCode.DEFINITION_FROZEN,
        this
            + " is frozen after a log recovery or restore; run 'byssus admin rebuild-definitions'"
            + " (in a restore drill, with --drill), and try again once it has finished");
  }

  @Override
  public String toString() {
    return kind + " " + name;
  }
}
