package io.byssus.sinks.webhook;

import io.byssus.client.definitions.GenerationDescription;
import io.byssus.client.definitions.GenerationState;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.replayer.OffsetBackup;
import io.byssus.replayer.streams.StreamsRemoval;
import io.byssus.runtime.kafka.Topics;
import io.byssus.sinks.delivery.Cursor;
import io.byssus.sinks.tracking.TrackerRun;
import io.byssus.tables.TableInput;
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
      var marks = new GenerationMarks(names, topics, context.kafka());
      for (GenerationDescription other :
          context.client().definitions().get(TableInput.SINK, names.sink()).generations()) {
        Optional<Integer> series =
            TrackerOutputs.isRunning(other) ? marks.series(other.number()) : Optional.empty();
        series.ifPresent(unused::remove);
        if (series.isPresent() && other.state() != GenerationState.BUILDING) {
          requireHandedOver(number, names.sender(series.get()), topics, context);
        }
      }
    }
    for (int series : unused) {
      String group = names.sender(series);
      StreamsRemoval.remove(context, group, List.of(group), List.of(names.namespace(series)));
    }
    TrackerRun.remove(names.tracker(number), context);
    StreamsRemoval.remove(
        context,
        names.application(number),
        List.of(names.application(number), names.caller(number)),
        List.of(names.resultNamespace(number)));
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
