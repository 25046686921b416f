package io.byssus.replayer.connectors;

import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.family.Family;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import java.util.List;

/**
 * Connectors of Kafka Connect's ecosystem. A changed one goes on from where it was, as people know
 * it from Kafka Connect; it is not built anew.
 */
public final class ConnectorFamily implements Family {
  @Override
  public List<DefinitionKind<?>> kinds() {
    return List.of(ConnectorSpec.KIND);
  }

  @Override
  public boolean keepsConnectors(String kind) {
    return true;
  }

  @Override
  public GenerationRun start(RunnableGeneration generation, ReplayerContext context) {
    context
        .ownership()
        .get()
        .requireTakeOver("the connector may use the same systems as that of the original cluster");
    return new ConnectorRun(
        (ConnectorSpec) generation.spec(),
        context.connectorStatus(),
        SinkTopicWatcher.start(generation, context));
  }

  /** Its offsets went with the connector; what it wrote is its user's. */
  @Override
  public void remove(RunnableGeneration generation, ReplayerContext context) {
    SinkTopicWatcher.remove(generation, context);
  }
}
