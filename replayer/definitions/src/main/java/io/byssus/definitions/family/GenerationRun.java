package io.byssus.definitions.family;

import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.ConnectionCheck;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.runtime.kafka.Topics;
import java.util.Map;
import java.util.Optional;

/** What this process does for one generation. */
public interface GenerationRun extends AutoCloseable {
  /**
   * The connectors that some replayer of the cluster is to run for the generation: by name, with
   * their configuration in Kafka Connect's words. Secrets stand in it as {@code ${file:…}}.
   */
  default Map<String, Map<String, String>> connectors() {
    return Map.of();
  }

  /** Takes note of where the generation stands now. Called often, never blocks. */
  default void follow(GenerationState state) {}

  /** Receives the generation's current spec, twice a second. Must not block. */
  default void reconfigure(Object spec) {}

  /**
   * How it goes; the generation's number is filled in. Asked with every heartbeat, never blocks.
   */
  GenerationReport report();

  /**
   * The result of connecting with the settings with which this run was started. By default, the
   * start itself is the check. Never blocks.
   */
  default ConnectionCheck connectionCheck() {
    return ConnectionCheck.CONNECTION_CHECK_PASSED;
  }

  /**
   * The topics in which work can arrive; empty while they are unknown. May block on Kafka. Called
   * on another thread than the other methods, also during {@link #close}.
   */
  default Optional<WorkTopics> workTopics(Topics topics) {
    return Optional.empty();
  }

  /**
   * The work that the offsets of {@link #workTopics} do not cover. Called on the same thread, after
   * all groups have passed those offsets. The result must also hold if uncommitted work is lost.
   */
  default NextWork nextWork(Topics topics) {
    return NextWork.NOW;
  }

  /** The number of dead letters that this run has written. */
  default long deadLetters() {
    return 0;
  }

  /** Ends this process' part. Everything that was committed stays, for others to go on with. */
  @Override
  void close();
}
