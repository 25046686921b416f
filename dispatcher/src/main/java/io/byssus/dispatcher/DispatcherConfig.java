package io.byssus.dispatcher;

import io.byssus.dispatcher.http.HttpConfig;
import io.byssus.runtime.ProcessConfig;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.config.Section;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.node.NodeConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a dispatcher is told.
 *
 * @param nodeId its name in the cluster
 * @param labels what operators want to know of it, such as its zone
 * @param process where it listens
 * @param controlPlane the control plane's members
 * @param kafka how to reach the log
 * @param data where the last cluster map is kept; empty: nowhere, and a dispatcher that starts
 *     while the control plane is away waits for it
 * @param lagLimit how far in time the fastest replica of a shard may be behind before the shard's
 *     writes are refused
 * @param mostCalls how many calls may be open before new ones are refused
 * @param pool the pool of servers that it reads from; empty: the serving one
 * @param http absent if the HTTP port is off
 */
public record DispatcherConfig(
    String nodeId,
    Map<String, String> labels,
    ProcessConfig process,
    List<HostPort> controlPlane,
    KafkaClients kafka,
    Optional<Path> data,
    Duration lagLimit,
    int mostCalls,
    String pool,
    Optional<HttpConfig> http)
    implements NodeConfig {
  private static final HostPort LISTEN = new HostPort("127.0.0.1", 7400);
  private static final HostPort METRICS = new HostPort("127.0.0.1", 9400);
  static final Duration LAG_LIMIT = Duration.ofSeconds(60);
  static final int MOST_CALLS = 10_000;

  public DispatcherConfig {
    labels = Map.copyOf(labels);
    controlPlane = List.copyOf(controlPlane);
  }

  /** Reads the settings from the root of a file. */
  public static DispatcherConfig read(Section r) {
    String nodeId =
        r.string("node-id").about("the name of this process, unique in the cluster").required();
    Map<String, String> labels =
        r.properties("labels")
            .about("key-value labels that describe this node; informational only")
            .orElse(Map.of());
    ProcessConfig process = ProcessConfig.read(r, LISTEN, METRICS);
    return new DispatcherConfig(
        nodeId,
        labels,
        process,
        NodeConfig.readControlPlane(r),
        NodeConfig.readKafka(r),
        r.path("data")
            .about(
                "a directory in which the dispatcher caches the cluster map, so that the dispatcher"
                    + " can start while the control plane is down")
            .optional(),
        r.duration("lag-limit", Duration.ofSeconds(1), Duration.ofDays(1))
            .about(
                "writes to a shard are refused while all of its replicas lag behind the log by more"
                    + " than this time")
            .orElse(LAG_LIMIT),
        r.integer("most-calls", 1, 1_000_000)
            .about(
                "the maximum number of concurrent gRPC calls; further calls are refused, but"
                    + " callers with few open calls may together exceed the maximum by 25%")
            .orElse(MOST_CALLS),
        NodeConfig.readPool(
            r,
            "the pool of servers that this dispatcher reads from, by default the serving pool; set"
                + " it to test a standby pool"),
        HttpConfig.read(r, process));
  }
}
