package io.byssus.definitions.family;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.runtime.kafka.KafkaClients;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.Supplier;

/** What a dispatcher provides to the gRPC services of a {@link Family}. */
public interface DispatcherContext {
  /** Creates Kafka clients. */
  KafkaClients kafka();

  /** The client of the control plane. */
  ControlPlaneClient controlPlane();

  /** The latest cluster map that the dispatcher has received. */
  ClusterImage map();

  /** Reads from the store through the dispatcher's read path. */
  StoreReads reads();

  /** The dispatcher's metrics. */
  MeterRegistry metrics();

  /** Closes a part at shutdown, after the calls in flight have ended. Returns the part. */
  <T extends AutoCloseable> T closeAtStop(String name, T part);

  /**
   * Returns the dispatcher's only instance of a type that hosts server streams, creating it on
   * first use. It is closed at the start of shutdown, because its streams do not end by themselves.
   */
  <T extends AutoCloseable> T streamHost(Class<T> type, Supplier<T> create);

  /** The cluster's name, or an empty string until the cluster is initialised. */
  default String clusterName() {
    return map().cluster().map(Cluster::getName).orElse("");
  }

  /** Looks up the serving generations of the definitions of one kind. */
  default StoredGenerations generations(String kind) {
    return new StoredGenerations(controlPlane(), kind, System::nanoTime);
  }
}
