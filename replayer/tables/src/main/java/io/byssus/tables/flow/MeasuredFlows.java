package io.byssus.tables.flow;

import com.google.common.base.Suppliers;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.MeasuredFlow;
import io.byssus.keys.TableName;
import io.byssus.proto.internal.v1.FreshnessReport;
import io.byssus.proto.internal.v1.HeldTable;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.TableInput;
import io.byssus.tables.TopicClock.Deferred;
import io.byssus.tables.TopicClock.Stage;
import java.time.Clock;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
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
  static MeasuredFlow of(
      TableGeneration generation,
      GenerationFlow flow,
      Optional<Function<TableName, String>> mirrors,
      FlowContext context) {
    List<Stage> stages =
        Stream.concat(flow.computing().stream(), flow.serving().stream()).distinct().toList();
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
        (input, report) ->
            mirrors.map(names -> heldMirrors(input, report, flow, names)).orElse(Map.of()),
        new Passes(flow, stages, context)::start);
  }

  private static Map<String, FreshnessReport> heldMirrors(
      DefinitionName input,
      FreshnessReport report,
      GenerationFlow flow,
      Function<TableName, String> names) {
    Map<TableName, ColumnUse> used = flow.tables().getOrDefault(input, Map.of());
    FreshnessReport source = report.toBuilder().clearHeldTables().build();
    Map<String, FreshnessReport> mirrors = new HashMap<>();
    for (HeldTable held : report.getHeldTablesList()) {
      var table = new TableName(held.getDatabase(), held.getTable());
      if (used.containsKey(table)) {
        mirrors.put(
            names.apply(table),
            HeldTables.narrow(input, source.toBuilder().addHeldTables(held).build(), used));
      }
    }
    return mirrors;
  }

  /** The passes of one generation, one after the other. They share a barrier. */
  private static final class Passes {
    private final GenerationFlow flow;
    private final List<Stage> stages;
    private final FlowContext context;
    private final FlowTopics topics;

    /** Null before the first pass. */
    private FlowBarrier barrier;

    Passes(GenerationFlow flow, List<Stage> stages, FlowContext context) {
      this.flow = flow;
      this.stages = stages;
      this.context = context;
      this.topics = new FlowTopics(context, Clock.systemUTC(), stages);
    }

    MeasuredFlow.Pass start() {
      Supplier<FlowBarrier> started = Suppliers.memoize(this::startBarrier);
      Supplier<BooleanSupplier> delivered = Suppliers.memoize(flow.delivery()::get);
      return () -> {
        if (topics.haveChanged()) {
          // The pass could wait forever for the offsets of a deleted topic.
          throw new IllegalStateException("an event topic was deleted or has new partitions");
        }
        if (!started.get().step()) {
          return Optional.of(
              barrier.lag() > 0
                  ? "it has " + barrier.lag() + " records to process"
                  : "it has timers, deletions or corrections left to process");
        }
        return delivered.get().getAsBoolean()
            ? Optional.empty()
            : Optional.of("its receiver has not accepted all changes");
      };
    }

    /**
     * The readers of tables also await their timers and corrections, because a commit can cause
     * them.
     */
    private FlowBarrier startBarrier() {
      if (barrier == null) {
        List<Stage> awaited =
            flow.tables().isEmpty() ? stages.stream().map(Passes::withoutProbes).toList() : stages;
        barrier = new FlowBarrier(context, Clock.systemUTC(), awaited);
      } else {
        barrier.restart();
      }
      return barrier;
    }

    private static Stage withoutProbes(Stage stage) {
      return stage.deferred() == Deferred.PROBED
          ? new Stage(stage.group(), stage.partitions())
          : stage;
    }
  }
}
