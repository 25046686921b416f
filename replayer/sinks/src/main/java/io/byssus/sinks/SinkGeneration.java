package io.byssus.sinks;

import io.byssus.client.definitions.GenerationDescription;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.tables.TableInput;
import java.util.List;

/** A generation of a sink, as its target sees it in a replayer. */
public record SinkGeneration(SinkSpec spec, SinkNames names, ReplayerContext context) {
  public static SinkGeneration of(RunnableGeneration generation, ReplayerContext context) {
    return new SinkGeneration(
        (SinkSpec) generation.spec(), SinkNames.of(generation, context), context);
  }

  /** Requests all generations of the sink from the control plane. */
  public List<GenerationDescription> generations() {
    return context.client().definitions().get(TableInput.SINK, names.sink()).generations();
  }
}
