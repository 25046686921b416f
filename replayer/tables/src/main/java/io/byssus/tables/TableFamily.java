package io.byssus.tables;

import io.byssus.definitions.family.DispatcherContext;
import io.byssus.definitions.family.Family;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.TopicClock.Stage;
import java.util.List;
import java.util.Optional;

/** A family with definitions whose results are tables. */
public interface TableFamily extends Family {
  /**
   * The stages from the input topics of a built generation to the topic of its table, in the order
   * of the flow. {@link TableFlow} adds the stages of its inputs.
   */
  List<Stage> stages(TableGeneration generation, Topics topics, ReplayerContext context);

  /**
   * The flow into a namespace of a generation; empty if callers cannot wait for commits in it. Runs
   * in dispatchers, and may block.
   *
   * @param namespace the namespace's own name, not the one under which it is served
   */
  default Optional<ServedFlow> served(
      TableGeneration generation, String namespace, Topics topics, DispatcherContext context) {
    return Optional.empty();
  }
}
