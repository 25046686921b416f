package io.byssus.engine.tracking;

import io.byssus.definitions.family.NextWork;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.WorkTopics;
import io.byssus.engine.OffsetBackup;
import io.byssus.engine.streams.BackupClients;
import io.byssus.engine.streams.CheckedStores;
import io.byssus.engine.streams.RecordGate;
import io.byssus.engine.streams.StreamsLoop;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ChangeTopics;
import java.time.Clock;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.streams.KafkaStreams;

/** This process's part of the application that a {@link TrackerPlan} describes. */
public final class TrackerRun implements StreamsLoop.Application, AutoCloseable {
  private final TrackerPlan plan;
  private final ReplayerContext context;
  private final OffsetBackup backup;
  private final MissedDeletions missed;
  private final StreamsLoop loop;
  private volatile long lag;

  private TrackerRun(TrackerPlan plan, ReplayerContext context) {
    this.plan = plan;
    this.context = context;
    this.backup = new OffsetBackup(context.kafka(), context.clusterName(), plan.application());
    this.missed =
        new MissedDeletions(
            context.kafka(),
            ChangeTopics.ofTable(plan.input()),
            Clock.systemUTC(),
            backup::addWarning);
    this.loop = new StreamsLoop(plan.application(), this, context);
  }

  /** Starts the application and returns at once. */
  public static TrackerRun start(TrackerPlan plan, ReplayerContext context) {
    var run = new TrackerRun(plan, context);
    run.loop.start();
    return run;
  }

  @Override
  public KafkaStreams prepare(Topics topics, Properties settings) {
    int partitions = topics.partitions(plan.input()).size();
    if (partitions == 0) {
      throw new UnknownTopicOrPartitionException(
          "there is no topic " + plan.input() + "; processing starts once it exists");
    }
    plan.format().prepare();
    topics.create(plan.topics(partitions));
    // A stalled application is restarted, so checking each assignment covers stalls too.
    return new BackupClients(context.kafka(), backup, new RecordGate(Map.of()), missed::assigned)
        .newStreams(TrackerStep.topology(plan, new CheckedStores(TrackerStep.STORE)), settings);
  }

  @Override
  public void look(KafkaStreams streams) {
    lag =
        streams.metrics().entrySet().stream()
            .filter(metric -> metric.getKey().name().equals("records-lag"))
            .filter(metric -> plan.input().equals(metric.getKey().tags().get("topic")))
            .mapToLong(metric -> ((Number) metric.getValue().metricValue()).longValue())
            .sum();
  }

  /** Adds the application's input, and returns {@code work}. */
  public WorkTopics addTo(WorkTopics work) {
    return work.read(plan.application(), plan.input());
  }

  /** When a row expires, or a sweep continues. Blocks on Kafka. */
  public NextWork nextWork(Topics topics) {
    return loop.nextWork(topics);
  }

  /** The application's state, as a part with a name. */
  public PartStatus status(String part) {
    return StreamsLoop.part(part, Role.AUXILIARY, loop.problem())
        .setLagRecords(lag)
        .addAllWarnings(backup.warnings())
        .build();
  }

  @Override
  public void close() {
    loop.close();
  }
}
