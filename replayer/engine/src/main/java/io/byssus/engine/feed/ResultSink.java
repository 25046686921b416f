package io.byssus.engine.feed;

import io.byssus.definitions.family.ReplayerContext;
import io.byssus.engine.OffsetBackup;
import io.byssus.engine.letters.DeadLetterTopic;
import io.byssus.keys.TableName;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.tables.ChangeTopics;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;

/**
 * Carries the topics of a generation to a target: those of a change source, or results in the same
 * form. The version of each record is its offset + 1.
 */
public final class ResultSink implements AutoCloseable {
  private final SinkTarget target;
  private final DeadLetterTopic deadLetters;
  private final SinkLoop loop;
  private volatile Consumer<Duration> latencies = latency -> {};

  /**
   * @param target makes the target, which may measure how late rows are
   */
  public ResultSink(
      String group,
      OffsetBackup backup,
      SinkTopics topics,
      Function<Consumer<Duration>, SinkTarget> target,
      DeadLetterTopic deadLetters,
      ReplayerContext context) {
    this.target = target.apply(this::measured);
    this.deadLetters = deadLetters;
    this.loop =
        new SinkLoop(
            context.kafka(),
            group,
            backup,
            topics,
            new BatchCarrier(this.target, this.deadLetters),
            Clock.systemUTC());
    loop.feed().onReady(context.reportChanged());
  }

  public ResultSink start() {
    loop.start();
    return this;
  }

  /**
   * Keeps namespaces equal to results. Starts this process' part of it; returns at once.
   *
   * @param group the group of all replayers that carry these results
   * @param topics of the generation, beside which the group's offsets are backed up
   * @param namespaces where each table's rows go; other tables are left alone
   * @param deadLetters the topic for what the store cannot take
   */
  public static ResultSink start(
      String group,
      ChangeTopics topics,
      Map<TableName, String> namespaces,
      String deadLetters,
      ReplayerContext context) {
    Function<Consumer<Duration>, SinkTarget> target =
        measured ->
            new MeasuredTarget(
                new NamespaceTarget(context.client(), namespaces::get),
                context.client(),
                namespaces::get,
                measured);
    String application = topics.prefix().substring(0, topics.prefix().length() - 1);
    var backup = new OffsetBackup(context.kafka(), context.clusterName(), application);
    return new ResultSink(
            group,
            backup,
            SinkTopics.of(topics, namespaces.keySet()),
            target,
            new DeadLetterTopic(context, deadLetters, () -> {}),
            context)
        .start();
  }

  /**
   * Starts this process' part of it; returns at once.
   *
   * @param backup keeps the group's offsets
   * @param tables which are carried
   * @param target where to; closed with this
   * @param deadLetters the topic for what the target can never take
   */
  public static ResultSink start(
      String group,
      OffsetBackup backup,
      ChangeTopics topics,
      Set<TableName> tables,
      SinkTarget target,
      String deadLetters,
      ReplayerContext context) {
    return new ResultSink(
            group,
            backup,
            SinkTopics.of(topics, tables),
            measured -> target,
            new DeadLetterTopic(context, deadLetters, () -> {}),
            context)
        .start();
  }

  /**
   * Has it measured how long after an event its result can be read, once a second and from when on
   * the namespaces are complete. An event's time is the timestamp of its result's record.
   *
   * @param taker takes each measurement, from any thread
   */
  public void measure(Consumer<Duration> taker) {
    latencies = taker;
  }

  private void measured(Duration latency) {
    if (ready()) {
      latencies.accept(latency);
    }
  }

  /** How many dead letters this process has written. */
  public long deadLetters() {
    return deadLetters.count();
  }

  /** The partitions that this process reads. */
  public Set<TopicPartition> assigned() {
    return loop.report().assigned();
  }

  /** The feed, for its thread-safe reports. */
  public SinkFeed feed() {
    return loop.feed();
  }

  /** What this process carries. */
  public List<PartStatus> parts() {
    return loop.report().parts();
  }

  /**
   * The tables whose namespaces hold all that lay in their topics when the last partition's
   * end-of-snapshot was written.
   */
  public Set<TableName> complete() {
    return loop.report().complete();
  }

  /** Whether those are all tables that there are. */
  public boolean ready() {
    return loop.report().ready();
  }

  @Override
  public void close() {
    loop.close();
    target.close();
    deadLetters.close();
  }
}
