package io.byssus.sinks;

import io.byssus.definitions.ConnectionSettings;
import io.byssus.definitions.Needs;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.engine.verify.TargetCopy;
import io.byssus.keys.TableName;
import io.byssus.proto.definitions.v1.Endpoint;
import io.byssus.runtime.config.Section;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.flow.GenerationFlow;
import io.byssus.tables.plan.GenerationPlan;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The settings and the behaviour of a sink's target. No method has a default, so that each target
 * states its own permissions and effects. Most targets implement {@link RowTargetSpec}.
 *
 * <p>An implementation is a record: two equal specs build the same generation.
 */
public interface TargetSpec {
  /** Opens the copies in one target. */
  @FunctionalInterface
  interface CopyOpener {
    /**
     * Opens the copy of a table.
     *
     * @param source the generation of the sink's input
     * @param keyNames the current names of the table's primary key columns
     */
    TargetCopy open(
        SinkGeneration sink, int source, TableName table, Supplier<List<String>> keyNames);
  }

  /** Reports the problems that depend on the sink's name or on its other settings. */
  void check(String name, SinkSpec sink, Section spec);

  /** Adds a permission for every address, secret and namespace that the target uses. */
  void addNeeds(String name, SinkSpec sink, Needs needs);

  /** The outside systems that it writes to. */
  List<Endpoint> endpoints();

  /**
   * Whether it is outside the cluster. If it is not, it accepts only captured tables, because
   * results are already stored in the cluster.
   */
  boolean isOutside();

  /**
   * The settings that change without a rebuild. The address is not among them, because a target at
   * another address lacks the rows.
   */
  Optional<ConnectionSettings> connection();

  /** See {@link DefinitionKind#conflicts}. The running generation may have any target. */
  List<String> conflicts(TargetSpec running);

  /** Whether the sink produces the table {@code Sink/NAME}. */
  boolean hasTable();

  /** Whether it copies each table into the namespace that {@link SinkNames#namespace} names. */
  boolean hasMirrors();

  /** Whether the target acts on each change, as opposed to storing each row's latest state. */
  boolean needsEveryChange();

  /**
   * See {@link TableFamily#flow}.
   *
   * @param tables selects among the tables that the sink carries
   */
  GenerationFlow flow(TableGeneration sink, Predicate<TableName> tables, FlowContext context);

  /** Opens the target's copies of tables for a verification; empty if it keeps no copies. */
  Optional<CopyOpener> copies();

  /** See {@link Family#canSleep}. False for a target that must be watched while nothing changes. */
  boolean canSleep();

  /** See {@link Family#start}. */
  GenerationRun start(RunnableGeneration generation, ReplayerContext context);

  /** See {@link Family#remove}. */
  void remove(RunnableGeneration generation, ReplayerContext context);

  /** The topic with a generation's dead letters. Runs in dispatchers; {@code plan} blocks. */
  String deadLetterTopic(SinkNames names, Supplier<Optional<GenerationPlan>> plan);

  /**
   * Replays the dead letters in {@code topic} by one of the routes of {@link SinkLetters}. Runs in
   * dispatchers, and blocks.
   *
   * @return the number of letters
   */
  long replayDeadLetters(SinkSpec sink, SinkNames names, String topic, KafkaClients kafka)
      throws InterruptedException;
}
