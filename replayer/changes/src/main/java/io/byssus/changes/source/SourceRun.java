package io.byssus.changes.source;

import io.byssus.changes.database.ClusterClients;
import io.byssus.clustermap.health.PartStates;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.Ownership;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import io.byssus.proto.internal.v1.ConnectionCheck;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.ChangeTopics;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * A generation of a change source: one connector, which some replayer runs. That replayer reports
 * for it, the others where it does not run.
 */
public final class SourceRun implements GenerationRun {
  private static final String CONNECTOR = "capture";

  private final Map<String, String> connector;
  private final Function<String, ReplayerContext.ConnectorStatus> status;
  private final ClusterClients.Registration client;
  private final Optional<GenerationRun> slot;
  private final int connectionRevision;
  private final PredecessorCheck predecessor;

  private SourceRun(
      Map<String, String> connector, RunnableGeneration generation, ReplayerContext context) {
    this.connector = connector;
    this.connectionRevision = generation.connection().revision();
    this.status = context.connectorStatus();
    this.client = ClusterClients.register(connector, context.client(), context.format());
    this.slot = monitor(generation, context);
    ChangeTopics names = topics(generation, context);
    String topics = connector.get(ChangeSourceConfig.TOPICS);
    BooleanSupplier loaded =
        () -> CaptureStatus.of(topics).filter(CaptureStatus::isComplete).isPresent();
    this.predecessor = new PredecessorCheck(generation, names, loaded, context);
  }

  /** Starts to monitor the objects that the generation has in its database, if it has any. */
  public static Optional<GenerationRun> monitor(
      RunnableGeneration generation, ReplayerContext context) {
    return ChangeSourceConfig.driver((ChangeSourceSpec) generation.spec())
        .monitor(generation, context);
  }

  /** Starts it; returns at once. */
  public static SourceRun start(RunnableGeneration generation, ReplayerContext context) {
    String name = generation.definition().name();
    var spec = (ChangeSourceSpec) generation.spec();
    Map<String, String> connector =
        ChangeSourceConfig.of(
            context.clusterName(), name, generation.number(), spec, context.kafka());
    String tag = context.ownership().get().tag(generation.number());
    connector = ChangeSourceConfig.revised(connector, generation.connection());
    return new SourceRun(ChangeSourceConfig.tagged(connector, tag), generation, context);
  }

  /**
   * Removes the topics of a generation, and what it created in its database. May be called again,
   * and by several at once.
   *
   * @throws IllegalStateException while its connector runs, which would create them again
   */
  public static void remove(RunnableGeneration generation, ReplayerContext context) {
    if (context.connectorStatus().apply(CONNECTOR).running()) {
      throw new IllegalStateException(
          "the change source's topics cannot be removed until its connector has stopped");
    }
    ChangeTopics names = topics(generation, context);
    var spec = (ChangeSourceSpec) generation.spec();
    try (Topics topics = context.kafka().topics(context.clusterName())) {
      ChangeSourceConfig.driver(spec)
          .remove(
              generation,
              context,
              topics.names(),
              any -> creatorConfig(generation, (ChangeSourceSpec) any, context));
      topics.delete(topic -> topic.startsWith(names.prefix()));
    }
  }

  /** The configuration with which the cluster that created a generation names its objects. */
  private static Map<String, String> creatorConfig(
      RunnableGeneration generation, ChangeSourceSpec spec, ReplayerContext context) {
    int number = generation.number();
    Ownership ownership = context.ownership().get();
    ChangeTopics names =
        ChangeTopics.of(ownership.creatorName(number), generation.definition().name(), number);
    return ChangeSourceConfig.tagged(
        ChangeSourceConfig.of(names, spec, context.kafka(), context.secrets()),
        ownership.tag(number));
  }

  private static ChangeTopics topics(RunnableGeneration generation, ReplayerContext context) {
    return ChangeTopics.of(
        context.clusterName(), generation.definition().name(), generation.number());
  }

  @Override
  public Map<String, Map<String, String>> connectors() {
    return Map.of(CONNECTOR, connector);
  }

  @Override
  public void follow(GenerationState state) {
    predecessor.follow(state);
  }

  @Override
  public GenerationReport report() {
    GenerationReport.Builder report = GenerationReport.newBuilder();
    ReplayerContext.ConnectorStatus now = status.apply(CONNECTOR);
    CaptureStatus.of(connector.get(ChangeSourceConfig.TOPICS))
        .ifPresent(
            here ->
                report
                    .addAllParts(here.parts())
                    .setReady(here.isComplete() && predecessor.hasPassed()));
    CaptureStatus.of(connector.get(ChangeSourceConfig.TOPICS))
        .flatMap(CaptureStatus::freshness)
        .ifPresent(report::setFreshness);
    if (!now.running() && !now.error().isEmpty()) {
      report.clearParts();
      report.addParts(
          PartStates.failing(CONNECTOR, Role.CAPTURE, now.reason(), now.error())
              .addAllWarnings(CaptureStatus.gapWarnings(connector.get(ChangeSourceConfig.TOPICS))));
    } else if (!now.error().isEmpty()) {
      report.addParts(PartStates.failing("connector", Role.MAIN, now.reason(), now.error()));
    }
    if (report.getPartsCount() == 0 && !now.running() && predecessor.isBuilding()) {
      report.addParts(
          PartStates.running("connector", Role.NOTICE).setProgress("starting in Kafka Connect"));
    }
    predecessor.part().ifPresent(report::addParts);
    slot.ifPresent(monitor -> report.mergeFrom(monitor.report()));
    return report.build();
  }

  @Override
  public ConnectionCheck connectionCheck() {
    return CaptureStatus.of(connector.get(ChangeSourceConfig.TOPICS))
        .filter(here -> status.apply(CONNECTOR).running())
        .map(here -> here.connection(connectionRevision))
        .orElse(ConnectionCheck.CONNECTION_CHECK_UNSPECIFIED);
  }

  /** The connector ends once no replayer names it any more. */
  @Override
  public void close() {
    predecessor.close();
    client.close();
    slot.ifPresent(GenerationRun::close);
  }
}
