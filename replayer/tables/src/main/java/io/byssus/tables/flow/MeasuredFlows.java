package io.byssus.tables.flow;

import io.byssus.definitions.family.MeasuredFlow;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.TableInput;
import io.byssus.tables.TopicClock.Deferred;
import io.byssus.tables.TopicClock.Stage;
import java.time.Clock;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** Turns the flow through a generation into what a measurement of its freshness needs. */
final class MeasuredFlows {
  private MeasuredFlows() {}

  /**
   * Converts the flow of a family.
   *
   * @throws IllegalStateException if one of its topics does not exist
   */
  static MeasuredFlow of(TableGeneration generation, GenerationFlow flow, FlowContext context) {
    List<Stage> stages =
        Stream.concat(flow.computing().stream(), flow.serving().stream())
            .distinct()
            .map(MeasuredFlows::withoutProbes)
            .toList();
    Set<String> tableTopics = new HashSet<>();
    flow.tables()
        .forEach(
            (input, tables) -> {
              ChangeTopics topics =
                  TableInput.topics(context.clusterName(), input, generation.inputs().get(input));
              tables.keySet().forEach(table -> tableTopics.add(topics.topic(table)));
            });
    Set<TopicPartition> inputs = new HashSet<>();
    boolean readsEvents = false;
    for (Stage stage : stages) {
      if (stage.partitions().isEmpty()) {
        throw new IllegalStateException("the topic of group " + stage.group() + " does not exist");
      }
      for (TopicPartition partition : stage.partitions()) {
        boolean ofEvents = !Topics.isInternal(context.clusterName(), partition.topic());
        if (ofEvents || tableTopics.contains(partition.topic())) {
          inputs.add(partition);
        }
        readsEvents |= ofEvents;
      }
    }
    return new MeasuredFlow(
        inputs,
        readsEvents,
        (input, report) ->
            HeldTables.narrow(input, report, flow.tables().getOrDefault(input, Map.of())),
        () -> new StagePass(new FlowBarrier(context, Clock.systemUTC(), stages), flow.delivery()));
  }

  /** A probe is a record, and would wake a sleeping generation. */
  private static Stage withoutProbes(Stage stage) {
    return stage.deferred() == Deferred.PROBED
        ? new Stage(stage.group(), stage.partitions())
        : stage;
  }

  private static final class StagePass implements MeasuredFlow.Pass {
    private final FlowBarrier stages;
    private final Supplier<BooleanSupplier> delivery;

    /** Null until the stages have passed. */
    private BooleanSupplier delivered;

    StagePass(FlowBarrier stages, Supplier<BooleanSupplier> delivery) {
      this.stages = stages;
      this.delivery = delivery;
    }

    @Override
    public Optional<String> step() {
      if (!stages.step()) {
        return Optional.of(
            stages.lag() > 0
                ? "it has " + stages.lag() + " records to process"
                : "it is deleting rows after a snapshot, a truncation or their expiry");
      }
      delivered = delivered == null ? delivery.get() : delivered;
      return delivered.getAsBoolean()
          ? Optional.empty()
          : Optional.of("its receiver has not accepted all changes");
    }
  }
}
