package io.byssus.tables.flow;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.WorkTopics;
import io.byssus.keys.TableName;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.TableInput;
import io.byssus.tables.TopicClock.Stage;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;

/**
 * How changes pass through one generation. Stages are in the order of the flow.
 *
 * @param tables the tables that it reads, by their definitions, with the columns that it uses
 * @param computing the stages from its input topics to the topic of its results. A stage can occur
 *     several times
 * @param serving the stages from there until the results are readable
 * @param delivery starts to await what the stages have produced so far, if its receiver commits no
 *     offsets. It and the condition that it returns may block
 */
public record GenerationFlow(
    Map<DefinitionName, Map<TableName, ColumnUse>> tables,
    List<Stage> computing,
    List<Stage> serving,
    Supplier<BooleanSupplier> delivery) {
  public GenerationFlow {
    tables = Map.copyOf(tables);
    computing = List.copyOf(computing);
    serving = List.copyOf(serving);
  }

  /** A flow that ends with its stages. */
  public GenerationFlow(
      Map<DefinitionName, Map<TableName, ColumnUse>> tables,
      List<Stage> computing,
      List<Stage> serving) {
    this(tables, computing, serving, () -> () -> true);
  }

  /**
   * The topics of some stages, with the groups that read them.
   *
   * @param stages returns the stages, given a lookup of the partitions of a topic
   */
  public static WorkTopics workTopics(
      Function<Function<String, List<TopicPartition>>, List<Stage>> stages) {
    var work = new WorkTopics();
    for (Stage stage : stages.apply(topic -> List.of(new TopicPartition(topic, 0)))) {
      stage.partitions().forEach(partition -> work.read(stage.group(), partition.topic()));
    }
    return work;
  }

  /** The {@link #tables} of a generation that uses all its inputs alike. */
  public static Map<DefinitionName, Map<TableName, ColumnUse>> using(
      Collection<TableInput> inputs, ColumnUse use) {
    Map<DefinitionName, Map<TableName, ColumnUse>> tables = new HashMap<>();
    for (TableInput input : inputs) {
      tables.computeIfAbsent(input.from(), first -> new HashMap<>()).put(input.table(), use);
    }
    return tables;
  }
}
