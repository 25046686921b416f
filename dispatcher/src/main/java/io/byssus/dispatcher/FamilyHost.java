package io.byssus.dispatcher;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.definitions.family.DispatcherContext;
import io.byssus.definitions.family.Families;
import io.byssus.definitions.family.Family;
import io.byssus.definitions.family.StoreReads;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.node.NodeRuntime;
import io.grpc.BindableService;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Creates the gRPC services of the feature families, and closes their streams at shutdown. */
final class FamilyHost implements DispatcherContext {
  private final KafkaClients kafka;
  private final ControlPlaneClient controlPlane;
  private final Supplier<ClusterImage> map;
  private final StoreReads reads;
  private final MeterRegistry metrics;
  private final NodeRuntime node;
  private final Map<Class<?>, AutoCloseable> streamHosts = new LinkedHashMap<>();

  FamilyHost(
      KafkaClients kafka,
      ControlPlaneClient controlPlane,
      Supplier<ClusterImage> map,
      StoreReads reads,
      MeterRegistry metrics,
      NodeRuntime node) {
    this.kafka = kafka;
    this.controlPlane = controlPlane;
    this.map = map;
    this.reads = reads;
    this.metrics = metrics;
    this.node = node;
  }

  /** Creates the services of all families on the class path. */
  List<BindableService> services() {
    return Families.load().stream()
        .flatMap(family -> family.dispatcherServices(this).stream())
        .toList();
  }

  /** The event topics of all families; see {@link Family#eventTopics}. */
  Set<String> eventTopics() {
    return Families.load().stream()
        .flatMap(family -> family.eventTopics(this).stream())
        .collect(Collectors.toSet());
  }

  /** Registers the stream hosts for shutdown. Call it after the listener is registered. */
  void closeStreamsAtStop() {
    streamHosts.forEach((type, host) -> node.closeAtStop(type.getSimpleName(), host));
  }

  @Override
  public KafkaClients kafka() {
    return kafka;
  }

  @Override
  public ControlPlaneClient controlPlane() {
    return controlPlane;
  }

  @Override
  public ClusterImage map() {
    return map.get();
  }

  @Override
  public StoreReads reads() {
    return reads;
  }

  @Override
  public MeterRegistry metrics() {
    return metrics;
  }

  @Override
  public <T extends AutoCloseable> T closeAtStop(String name, T part) {
    return node.closeAtStop(name, part);
  }

  @Override
  public <T extends AutoCloseable> T streamHost(Class<T> type, Supplier<T> create) {
    return type.cast(streamHosts.computeIfAbsent(type, absent -> create.get()));
  }
}
