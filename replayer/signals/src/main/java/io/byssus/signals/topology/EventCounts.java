package io.byssus.signals.topology;

import io.byssus.definitions.DefinitionName;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

/** How many events a topology has seen, in this process. Thread-safe. */
public final class EventCounts {
  private final LongAdder read = new LongAdder();
  private final LongAdder bad = new LongAdder();
  private volatile String lastProblem = "";

  void read() {
    read.increment();
  }

  void bad(String why) {
    bad.increment();
    lastProblem = why;
  }

  /** All events, those that do not count and bad ones too. */
  public long all() {
    return read.sum();
  }

  /** Those that went to the dead letters. */
  public long deadLetters() {
    return bad.sum();
  }

  /** The warning about the dead letters of a definition, if it has any. */
  public Optional<String> warning(DefinitionName definition) {
    long letters = deadLetters();
    return letters == 0
        ? Optional.empty()
        : Optional.of(
            "%d %s could not be read; 'byssus dead-letters %s/%s' lists those that remain; most recent error: %s"
                .formatted(
                    letters,
                    letters == 1 ? "event" : "events",
                    definition.kind(),
                    definition.name(),
                    lastProblem));
  }
}
