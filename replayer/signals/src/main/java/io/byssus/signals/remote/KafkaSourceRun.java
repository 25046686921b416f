package io.byssus.signals.remote;

import io.byssus.clustermap.health.PartStates;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import io.byssus.proto.internal.v1.GenerationReport;
import java.util.Map;
import java.util.Optional;

/** A generation of a Kafka source. The replayer that runs its task reports for it. */
final class KafkaSourceRun implements GenerationRun {
  /** The name of the connector, and of the part in the status. */
  static final String NAME = "copy";

  private final CopyConfig config;
  private final ReplayerContext context;

  KafkaSourceRun(RunnableGeneration generation, ReplayerContext context) {
    this.context = context;
    this.config =
        CopyConfig.of(
            context.clusterName(),
            generation.definition().name(),
            generation.number(),
            (KafkaSourceSpec) generation.spec(),
            context.kafka());
  }

  @Override
  public Map<String, Map<String, String>> connectors() {
    return Map.of(NAME, config.settings());
  }

  @Override
  public GenerationReport report() {
    ReplayerContext.ConnectorStatus connector = context.connectorStatus().apply(NAME);
    GenerationReport.Builder report = GenerationReport.newBuilder();
    if (!connector.error().isEmpty()) {
      return report
          .addParts(PartStates.failing(NAME, Role.INPUT, connector.reason(), connector.error()))
          .build();
    }
    Optional<GenerationReport> task = KafkaSourceTask.report(config);
    task.ifPresent(report::mergeFrom);
    // The task can still have the settings of another generation.
    return report
        .setReady(report.getReady() && report.getGeneration() == config.generation())
        .clearGeneration()
        .build();
  }

  /** The connector ends once no replayer names it any more. */
  @Override
  public void close() {}
}
