package io.byssus.sinks.webhook;

import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.engine.OffsetBackup;
import io.byssus.runtime.kafka.Topics;
import io.byssus.sinks.delivery.Cursor;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.flow.FlowContext;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** Removes what a webhook's generation has left, and the series that no generation uses. */
final class WebhookRemoval {
  private WebhookRemoval() {}

  /**
   * May be repeated, and run by several replayers at once.
   *
   * @throws IllegalStateException while a handover still needs the generation's output
   */
  static void remove(RunnableGeneration generation, ReplayerContext context) {
    var names = new WebhookNames(context.clusterName(), generation.definition().name());
    int number = generation.number();
    Set<Integer> unused = new TreeSet<>();
    try (Topics topics = context.kafka().topics(names.cluster())) {
      // Listed first: a generation records its series before it creates anything for it.
      Stream.concat(
              topics.names().stream(),
              context.client().admin().listNamespaces().stream().map(it -> it.settings().name()))
          .forEach(name -> names.seriesOf(name).ifPresent(unused::add));
      var flows = FlowContext.of(context, topics);
      for (TableGeneration other :
          TableGeneration.all(context.controlPlane(), generation.definition())) {
        if (!TrackerOutputs.isRunning(other)) {
          continue;
        }
        Optional<Integer> series = WebhookPlanner.series(other, flows);
        unused.remove(series.orElse(other.number()));
        if (series.isPresent() && !other.building()) {
          requireHandedOver(number, names.sender(series.get()), topics, context);
        }
      }
    }
    // Both modes have the same names, and a series can be of either.
    var resources = new WebhookResources(names, false);
    unused.forEach(series -> resources.series(series).remove(context));
    resources.generation(number, List.of()).remove(context);
  }

  private static void requireHandedOver(
      int generation, String group, Topics topics, ReplayerContext context) {
    List<TopicPartition> partitions = topics.partitions(WebhookNames.replays(group));
    if (!partitions.isEmpty()
        && new OffsetBackup(context.kafka(), context.clusterName(), group)
            .saved(group, partitions).values().stream()
                .anyMatch(saved -> Cursor.decode(saved.offset().metadata()).needs(generation))) {
      throw new IllegalStateException(
          "generation "
              + generation
              + " is not removed until its remaining changes are sent; see the status of the"
              + " serving generation");
    }
  }
}
