package io.byssus.cli.definitions;

import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.client.definitions.GenerationDescription;

/** How the commands show that a definition is frozen. */
final class FrozenText {
  static final String NOTICE =
      "A frozen definition does not run, because the log was replaced or the cluster was restored"
          + " from a backup. Its results can be read, but are not updated. Run 'byssus admin"
          + " rebuild-definitions' to build a new generation.";

  private FrozenText() {}

  /** Whether the definition waits for a rebuild. */
  static boolean isFrozen(DefinitionDescription definition) {
    return definition.current().filter(GenerationDescription::frozen).isPresent();
  }

  /** A generation's state, such as {@code SERVING (frozen)} or {@code STOPPED}. */
  static String state(GenerationDescription generation) {
    if (generation.stopReason().isPresent()) {
      return "STOPPED";
    }
    return generation.state().name() + (generation.frozen() ? " (frozen)" : "");
  }
}
