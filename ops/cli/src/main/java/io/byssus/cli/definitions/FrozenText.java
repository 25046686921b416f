package io.byssus.cli.definitions;

import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.client.definitions.GenerationDescription;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** How the commands show that a definition is frozen, stopped or failing. */
public final class FrozenText {
  /** The next step after a restore. */
  public static final String AFTER_RESTORE =
      "if the backup has definitions, they are frozen. In a drill, run 'byssus admin"
          + " rebuild-definitions --drill'. To replace the original cluster, run 'byssus admin"
          + " take-over' and then 'byssus admin rebuild-definitions'.";

  static final String NOTICE =
      "A frozen definition does not run after a log recovery, a restore or a take-over. Its results"
          + " can be read, but are not updated. Run 'byssus admin"
          + " rebuild-definitions' (in a restore drill, with --drill) to build a new generation.";

  private FrozenText() {}

  /** Whether the definition waits for a rebuild. */
  static boolean isFrozen(DefinitionDescription definition) {
    return definition.current().filter(GenerationDescription::frozen).isPresent();
  }

  /** What to say about a paused definition; empty if it is not paused. */
  static Optional<String> pauseNotice(DefinitionDescription definition) {
    return definition
        .pause()
        .map(
            pause ->
                "%1$s %2$s was paused at %3$s%4$s, and does not run until 'byssus resume %1$s %2$s'%5$s"
                    .formatted(
                        definition.kind(),
                        definition.name(),
                        pause.since().truncatedTo(ChronoUnit.SECONDS),
                        pause.author().map(author -> " by " + author).orElse(""),
                        pause
                            .reason()
                            .map(reason -> "; Byssus paused it, because " + reason)
                            .orElse("")));
  }

  /** A generation's state, such as {@code SERVING (frozen)} or {@code STOPPED}. */
  static String state(GenerationDescription generation) {
    if (generation.stopReason().isPresent()) {
      return "STOPPED";
    }
    return generation.state().name() + mark(generation).map(word -> " (" + word + ")").orElse("");
  }

  /** The word for a generation whose results are not updated, or not all of them. */
  static Optional<String> mark(GenerationDescription generation) {
    if (generation.frozen()) {
      return Optional.of("frozen");
    }
    return generation.stopReason().isPresent()
        ? Optional.of("stopped")
        : generation.failure().map(any -> "failing");
  }
}
