package io.byssus.definitions.family;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.node.NodeRuntime;
import io.grpc.Context;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Map;
import java.util.function.Supplier;

/**
 * What a dispatcher provides to the gRPC services of a {@link Family}.
 *
 * @param kafka creates Kafka clients
 * @param controlPlane the client of the control plane
 * @param map the latest cluster map that the dispatcher has received
 * @param reads reads from the store through the dispatcher's read path
 * @param metrics the dispatcher's metrics
 * @param node closes the parts that are registered with it, after the calls in flight have ended
 * @param streamHosts the instances of {@link #streamHost}; the dispatcher closes them
 */
public record DispatcherContext(
    KafkaClients kafka,
    ControlPlaneClient controlPlane,
    Supplier<ClusterImage> map,
    StoreReads reads,
    MeterRegistry metrics,
    NodeRuntime node,
    Map<Class<?>, AutoCloseable> streamHosts) {
  /**
   * The validated idempotency key of the current call to one of the {@link Family#keyedMethods};
   * null without one.
   */
  public static final Context.Key<String> IDEMPOTENCY_KEY = Context.key("family-idempotency-key");

  /**
   * Returns the dispatcher's only instance of a type that hosts server streams, creating it on
   * first use. It is closed at the start of shutdown, because its streams do not end by themselves.
   */
  public <T extends AutoCloseable & StreamHost> T streamHost(Class<T> type, Supplier<T> create) {
    return type.cast(streamHosts.computeIfAbsent(type, absent -> create.get()));
  }

  /** The cluster's name, or an empty string until the cluster is initialised. */
  public String clusterName() {
    return map.get().cluster().map(Cluster::getName).orElse("");
  }

  /** Looks up the serving generations of the definitions of one kind. */
  public StoredGenerations generations(String kind) {
    return new StoredGenerations(controlPlane, kind, System::nanoTime);
  }
}
