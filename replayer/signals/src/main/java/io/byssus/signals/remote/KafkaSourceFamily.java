package io.byssus.signals.remote;

import io.byssus.client.definitions.GenerationState;
import io.byssus.definitions.CopiedTopic;
import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.family.Family;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.runtime.kafka.Topics;
import java.util.List;

/**
 * Registers the sources that copy topics of other Kafka clusters. The generations of a source share
 * its connector and its copies, so a change copies nothing again and rebuilds no reader.
 */
public final class KafkaSourceFamily implements Family {
  @Override
  public List<DefinitionKind<?>> kinds() {
    return List.of(KafkaSourceSpec.KIND);
  }

  @Override
  public boolean keepsConnectors(String kind) {
    return true;
  }

  @Override
  public GenerationRun start(RunnableGeneration generation, ReplayerContext context) {
    return new KafkaSourceRun(generation, context);
  }

  /** Deletes the copies with the definition's last generation. */
  @Override
  public void remove(RunnableGeneration generation, ReplayerContext context) {
    String name = generation.definition().name();
    if (context.client().definitions().get(CopiedTopic.KIND, name).generations().stream()
        .anyMatch(one -> one.state() != GenerationState.REMOVING)) {
      return;
    }
    String cluster = context.clusterName();
    try (Topics topics = context.kafka().topics(cluster)) {
      topics.delete(
          topic ->
              topic.equals(CopyConfig.positionTopic(cluster, name))
                  || topic.equals(CopyStarts.topic(cluster, name))
                  || CopiedTopic.ofCopy(cluster, topic)
                      .filter(of -> of.source().equals(name))
                      .isPresent());
    }
  }
}
