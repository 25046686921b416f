package io.byssus.definitions.family;

import io.byssus.client.ByssusClient;
import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.model.Formats;
import io.byssus.proto.definitions.v1.PartStatus.Reason;
import io.byssus.runtime.kafka.KafkaClients;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * What a replayer gives to the families.
 *
 * @param clusterName the first part of every topic's name
 * @param ownership which outside objects the cluster may change now
 * @param format the cluster's format as this replayer last received it; does not block
 * @param kafka how to reach Kafka
 * @param client a client of the cluster
 * @param controlPlane the client of the control plane
 * @param connectorStatus what is known of a connector of {@link GenerationRun#connectors}, by name
 * @param secrets reads a file of the folder for secrets; throws where it cannot be read
 * @param metrics where measurements are registered
 * @param caches a folder for what can be made anew at any time
 * @param plugins a folder with jars of others; empty: there is none
 * @param history a folder with events that topics have no more; empty: there is none
 * @param reportChanged sends {@link GenerationRun#report} to the control plane before the next
 *     periodic heartbeat; does not block
 * @param classes creates instances of the classes in {@code plugins}
 * @param extraThreads how many threads all definitions together may add while they lag
 */
public record ReplayerContext(
    String clusterName,
    Supplier<Ownership> ownership,
    IntSupplier format,
    KafkaClients kafka,
    ByssusClient client,
    ControlPlaneClient controlPlane,
    Function<String, ConnectorStatus> connectorStatus,
    UnaryOperator<String> secrets,
    MeterRegistry metrics,
    Path caches,
    Optional<Path> plugins,
    Optional<Path> history,
    Runnable reportChanged,
    Plugins classes,
    int extraThreads) {
  /** A context for tests, without a control plane, users' classes and extra threads. */
  public ReplayerContext(
      String clusterName,
      Supplier<Ownership> ownership,
      KafkaClients kafka,
      ByssusClient client,
      Function<String, ConnectorStatus> connectorStatus,
      UnaryOperator<String> secrets,
      MeterRegistry metrics,
      Path caches,
      Optional<Path> plugins,
      Optional<Path> history,
      Runnable reportChanged) {
    this(
        clusterName,
        ownership,
        () -> Formats.HIGHEST,
        kafka,
        client,
        null,
        connectorStatus,
        secrets,
        metrics,
        caches,
        plugins,
        history,
        reportChanged,
        new Plugins() {
          @Override
          public <T> T create(Class<T> type, String name) {
            throw new IllegalArgumentException("class " + name + " cannot be loaded here");
          }
        },
        0);
  }

  /**
   * What is known of a connector.
   *
   * @param running whether its tasks run
   * @param nodeId where; empty: nowhere
   * @param error why it does not run; empty: nothing is wrong
   * @param ofWorker whether the error is Kafka Connect's own
   */
  public record ConnectorStatus(boolean running, String nodeId, String error, boolean ofWorker) {
    /** The code of the error. */
    public Reason reason() {
      if (error.isEmpty()) {
        return Reason.REASON_UNSPECIFIED;
      }
      return ofWorker ? Reason.CONNECT_UNAVAILABLE : Reason.CONNECTOR_FAILED;
    }
  }
}
