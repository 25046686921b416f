package io.byssus.sinks;

import io.byssus.definitions.family.ReplayerContext;
import io.byssus.sinks.tracking.ExpiringCopy;
import io.byssus.sinks.tracking.TrackerPlan;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.DerivedTable;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.TableInput;
import io.byssus.tables.TableKind.Trait;
import java.util.Optional;

/**
 * The topics that a sink's generation reads.
 *
 * @param generation the generation to which they belong
 * @param copy the application that writes them, if they are a copy of a table whose rows expire
 */
public record SinkInput(ChangeTopics topics, int generation, Optional<TrackerPlan> copy) {
  /**
   * Resolves an input.
   *
   * @param source the generation of {@code spec.from()}
   * @throws IllegalStateException if that has no table
   */
  static SinkInput of(SinkSpec spec, SinkNames names, int source, ReplayerContext context) {
    ChangeTopics topics = TableInput.topics(context.clusterName(), spec.from(), source);
    // Documents never expire, so sinks of views can start while the control plane is unavailable.
    if (spec.derived().isPresent()
        && !Trait.DOCUMENTS.holdsFor(spec.from())
        && TableGeneration.fetch(context.client().definitions(), spec.from(), source).spec()
            instanceof DerivedTable results) {
      if (results.whyNoTable().isPresent()) {
        throw new IllegalStateException(spec.from() + ": " + results.whyNoTable().get());
      }
      if (results.rowAge().isPresent()) {
        TableInput table = spec.derived().orElseThrow();
        return new SinkInput(
            ExpiringCopy.topics(names.expiry()),
            names.generation(),
            Optional.of(ExpiringCopy.plan(names.expiry(), table, topics.topic(table.table()))));
      }
    }
    return new SinkInput(topics, source, Optional.empty());
  }
}
