package io.byssus.replayer.connect;

import io.byssus.clustermap.PeerCredentials;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.connect.connector.policy.AllConnectorClientConfigOverridePolicy;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.NotFoundException;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.runtime.TargetState;
import org.apache.kafka.connect.runtime.Worker;
import org.apache.kafka.connect.runtime.WorkerConfigTransformer;
import org.apache.kafka.connect.runtime.distributed.DistributedConfig;
import org.apache.kafka.connect.runtime.isolation.LoaderSwap;
import org.apache.kafka.connect.runtime.isolation.Plugins;
import org.apache.kafka.connect.runtime.rest.InternalRequestSignature;
import org.apache.kafka.connect.runtime.rest.entities.ConnectorStateInfo;
import org.apache.kafka.connect.storage.ClusterConfigState;
import org.apache.kafka.connect.storage.KafkaConfigBackingStore;
import org.apache.kafka.connect.storage.KafkaOffsetBackingStore;
import org.apache.kafka.connect.storage.KafkaStatusBackingStore;
import org.apache.kafka.connect.util.Callback;
import org.apache.kafka.connect.util.SharedTopicAdmin;

/**
 * A Kafka Connect worker in this JVM, put together as Connect's own {@code ConnectDistributed} does
 * it, without the REST server. Changes of connectors are taken by the group's leader alone.
 */
final class ConnectWorker implements AutoCloseable {
  private final WorkerHerder herder;
  private final KafkaConfigBackingStore configurations;
  private final ConnectorTopics connectorTopics;

  private ConnectWorker(
      WorkerHerder herder,
      KafkaConfigBackingStore configurations,
      ConnectorTopics connectorTopics) {
    this.connectorTopics = connectorTopics;
    this.herder = herder;
    this.configurations = configurations;
  }

  /**
   * Starts a worker; it joins its group by itself.
   *
   * @param address where other workers reach this one by gRPC: host:port
   * @param frozen whether a connector must not start. A worker starts every connector that is
   *     stored in Kafka, before its leader could delete or pause one
   * @throws KafkaException if Kafka does not respond
   */
  static ConnectWorker start(
      ConnectSettings settings,
      String address,
      PeerCredentials credentials,
      Predicate<String> frozen) {
    // First, because this call can be interrupted: a worker that starts without Kafka cannot be
    // stopped for a minute.
    ConnectorTopics connectorTopics = new ConnectorTopics(settings.kafka(), settings.clusterName());
    Map<String, String> properties = settings.properties(connectorTopics.replication());
    Plugins plugins = IsolatedPlugins.scan(properties);
    try (LoaderSwap loaders = plugins.withClassLoader(plugins.delegatingLoader())) {
      DistributedConfig config = new DistributedConfig(properties);
      String clients = settings.nodeId() + "-";
      Map<String, Object> admin = new HashMap<>(config.originals());
      // Asked before anything is open that would have to be closed.
      admin.put("client.id", clients + config.kafkaClusterId() + "-admin");
      admin.put("request.timeout.ms", settings.kafka().rebalanceRequestTimeoutMillis());
      SharedTopicAdmin topics = new SharedTopicAdmin(admin);
      KafkaOffsetBackingStore offsets =
          new KafkaOffsetBackingStore(
              topics,
              () -> clients,
              plugins.newInternalConverter(
                  true, JsonConverter.class.getName(), Map.of("schemas.enable", "false")));
      offsets.configure(config);
      AllConnectorClientConfigOverridePolicy policy = new AllConnectorClientConfigOverridePolicy();
      policy.configure(config.originals());
      Worker worker = new Worker(settings.nodeId(), Time.SYSTEM, plugins, config, offsets, policy);
      KafkaStatusBackingStore statuses =
          new RedactingStatusStore(worker.getInternalValueConverter(), topics, clients);
      statuses.configure(config);
      KafkaConfigBackingStore configurations =
          new KafkaConfigBackingStore(
              worker.getInternalValueConverter(),
              config,
              transformer(
                  worker,
                  frozen,
                  declared -> settings.withSinkSession(connectorTopics.withDefaults(declared))),
              topics,
              clients);
      WorkerHerder herder =
          new WorkerHerder(
              config,
              worker,
              statuses,
              configurations,
              "http://" + address,
              new LeaderCalls(config, credentials),
              policy,
              topics);
      herder.start();
      return new ConnectWorker(herder, configurations, connectorTopics);
    }
  }

  /**
   * Connect transforms the configuration at each start of a connector or task, which fails here if
   * it is frozen. Defaults are added here too. The stored configuration stays as it was declared,
   * because replayers of every release compare it with the definition.
   */
  private static WorkerConfigTransformer transformer(
      Worker worker, Predicate<String> frozen, UnaryOperator<Map<String, String>> defaults) {
    return new WorkerConfigTransformer(worker, Map.of()) {
      @Override
      public Map<String, String> transform(String connector, Map<String, String> config) {
        if (connector != null && frozen.test(connector)) {
          throw new ConnectException(
              "connector "
                  + connector
                  + " was not started, because its generation is frozen or paused");
        }
        Map<String, String> resolved = worker.configTransformer().transform(connector, config);
        return resolved == null || resolved.containsKey("task.class")
            ? resolved
            : defaults.apply(resolved);
      }
    };
  }

  /** Whether this worker may change connectors. */
  boolean leads() {
    return herder.leads();
  }

  /** Whether it has read the group's configurations and joined. */
  boolean ready() {
    return herder.isReady() && herder.fault().isEmpty();
  }

  /** What ended its work; empty while it goes on. */
  Optional<Throwable> fault() {
    return herder.fault();
  }

  /** The configurations of the group's connectors, with {@code ${file:…}} as it was written. */
  Map<String, Map<String, String>> connectors() {
    ClusterConfigState state = configurations.snapshot();
    Map<String, Map<String, String>> all = new HashMap<>();
    state.connectors().forEach(name -> all.put(name, state.rawConnectorConfig(name)));
    return all;
  }

  /** The connectors whose target state is STOPPED. */
  Set<String> stopped() {
    ClusterConfigState state = configurations.snapshot();
    return state.connectors().stream()
        .filter(name -> state.targetState(name) == TargetState.STOPPED)
        .collect(Collectors.toSet());
  }

  /** How a connector and its tasks stand; empty where nobody has reported yet. */
  Optional<ConnectorStateInfo> status(String connector) {
    try {
      return Optional.of(herder.connectorStatus(connector));
    } catch (NotFoundException e) {
      return Optional.empty();
    }
  }

  /** The connectors among these that failed, or a task of theirs. */
  Set<String> failed(Collection<String> connectors) {
    Set<String> failed = new HashSet<>();
    for (String connector : connectors) {
      if (status(connector).filter(ConnectorStates::failed).isPresent()) {
        failed.add(connector);
      }
    }
    return failed;
  }

  /** Takes a step; the callback is given what went wrong, or null. */
  void take(ConnectorPlanner.Step step, Consumer<Throwable> done) {
    switch (step) {
      case ConnectorPlanner.Put put -> {
        try {
          connectorTopics.createDeadLetterTopic(put.configuration());
        } catch (KafkaException e) {
          done.accept(e);
          return;
        }
        herder.putConnectorConfig(
            put.connector(), put.configuration(), true, (error, _) -> done.accept(error));
      }
      case ConnectorPlanner.Delete delete ->
          herder.deleteConnectorConfig(delete.connector(), (error, _) -> done.accept(error));
      case ConnectorPlanner.SetStopped set when set.stopped() ->
          herder.stopConnector(set.connector(), (error, _) -> done.accept(error));
      case ConnectorPlanner.SetStopped _ -> {
        try {
          herder.resumeConnector(step.connector());
          done.accept(null);
        } catch (KafkaException e) {
          done.accept(e);
        }
      }
      default -> herder.restartFailed(step.connector(), done);
    }
  }

  void fenceTasks(String connector, Callback<Void> done, InternalRequestSignature signature) {
    herder.fenceZombieSourceTasks(connector, done, signature);
  }

  void storeTaskConfigs(
      String connector,
      List<Map<String, String>> tasks,
      Callback<Void> done,
      InternalRequestSignature signature) {
    herder.putTaskConfigs(connector, tasks, done, signature);
  }

  /** Stops its tasks, commits what they did, and leaves the group: others go on at once. */
  @Override
  public void close() {
    herder.stop();
  }
}
