package io.byssus.sinks;

import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.engine.OffsetBackup;
import io.byssus.engine.feed.SinkTarget;
import io.byssus.keys.TableName;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.flow.GenerationFlow;
import io.byssus.tables.plan.GenerationPlan;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** A target to which {@link SinkRun} writes the rows of the sink's tables. */
public interface RowTargetSpec extends TargetSpec {
  /**
   * Checks that writing does not disturb the original cluster. Called before a generation starts in
   * a restored cluster that has not taken over. Two addresses can lead to the same server, so a
   * check must examine the server.
   *
   * @throws TakeOverRequiredException if the original cluster may use the same target
   */
  void requireUnshared(SinkGeneration sink);

  /**
   * Throws if the target is unreachable or rejects the login. Called after the {@link #connection}
   * changed, because a sink without changes to write would not detect a wrong login.
   */
  void checkLogin(String sink, UnaryOperator<String> secrets);

  /**
   * Creates the writer, without connecting to the target.
   *
   * @param history reads the input's topics again
   * @param offsets the backup of the offsets of the sink's consumer group
   */
  SinkTarget writer(
      SinkGeneration sink, SinkInput input, TopicHistory history, OffsetBackup offsets);

  /** The columns from which the target computes the name of a row. */
  default Set<String> keyColumns() {
    return Set.of();
  }

  /** The name of the status part that reports a problem from {@link SinkTarget#serve}. */
  String servingPart();

  /**
   * Adds the namespaces in which the complete tables are served to a report; see {@link
   * #hasMirrors}.
   */
  default void reportNamespaces(
      SinkGeneration sink, Set<TableName> complete, GenerationReport.Builder report) {}

  /**
   * Removes the outside objects that belong to one generation. {@link SinkRun} removes its topics,
   * groups and namespaces. May be repeated, and run by several replayers at once.
   *
   * @throws TakeOverRequiredException if the objects belong to another cluster
   */
  void removeOutside(SinkGeneration sink);

  @Override
  default boolean needsEveryChange() {
    return false;
  }

  @Override
  default GenerationRun start(RunnableGeneration generation, ReplayerContext context) {
    return SinkRun.start(this, generation, context);
  }

  @Override
  default void remove(RunnableGeneration generation, ReplayerContext context) {
    SinkRun.remove(generation, context);
    removeOutside(SinkGeneration.of(generation, context));
  }

  @Override
  default boolean hasMirrors() {
    return false;
  }

  @Override
  default boolean hasTable() {
    return false;
  }

  @Override
  default GenerationFlow flow(
      TableGeneration sink, Predicate<TableName> tables, FlowContext context) {
    return SinkInput.flow(sink, tables, context);
  }

  @Override
  default String deadLetterTopic(SinkNames names, Supplier<Optional<GenerationPlan>> plan) {
    return names.deadLetters();
  }

  @Override
  default long replayDeadLetters(SinkSpec sink, SinkNames names, String topic, KafkaClients kafka)
      throws InterruptedException {
    return new SinkLetters(kafka).replayRows(topic, sink.from());
  }
}
