package io.byssus.replayer.connectors;

import io.byssus.clustermap.health.PartStates;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.ReplayerContext.ConnectorStatus;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import io.byssus.proto.internal.v1.GenerationReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** One connector. Kafka Connect runs it; every replayer sees how it goes. */
final class ConnectorRun implements GenerationRun {
  private static final String NAME = "connector";

  private final Map<String, String> configuration;
  private final Function<String, ConnectorStatus> status;
  private final Optional<SinkTopicWatcher> topics;

  ConnectorRun(
      ConnectorSpec spec,
      Function<String, ConnectorStatus> status,
      Optional<SinkTopicWatcher> topics) {
    Map<String, String> all = new HashMap<>(spec.config());
    all.put("connector.class", spec.connectorClass());
    this.configuration = Map.copyOf(all);
    this.status = status;
    this.topics = topics;
  }

  @Override
  public Map<String, Map<String, String>> connectors() {
    return Map.of(NAME, configuration);
  }

  @Override
  public GenerationReport report() {
    ConnectorStatus now = status.apply(NAME);
    GenerationReport.Builder report = GenerationReport.newBuilder().setReady(now.running());
    if (now.running() || !now.error().isEmpty()) {
      report.addParts(
          PartStates.running(NAME, Role.MAIN)
              .setReason(now.reason())
              .setRunning(now.running())
              .setError(now.error())
              .addAllWarnings(topics.map(SinkTopicWatcher::warnings).orElse(List.of()))
              .setProgress(now.nodeId().isEmpty() ? "" : "on " + now.nodeId()));
    }
    return report.build();
  }

  @Override
  public void close() {
    topics.ifPresent(SinkTopicWatcher::close);
  }
}
