package io.byssus.replayer;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientBuilder;
import io.byssus.client.RetryPolicy;
import io.byssus.clustermap.ClusterImage;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The client of the cluster, opened once the cluster map names a dispatcher. Where none of its
 * dispatchers is left, as all were replaced, another client takes its place.
 */
final class ClientHost implements AutoCloseable {
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(2);

  /**
   * A dispatcher gives each replica a third of an attempt. With the SDK's default of 3 s, a busy
   * store cancels and repeats every batch that takes a second, which adds load and no progress.
   */
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(10);

  private final Optional<Path> tls;
  private Optional<ByssusClient> client = Optional.empty();
  private Set<String> endpoints = Set.of();

  /**
   * @param tls the replayer's certificates; empty for plaintext
   */
  ClientHost(Optional<Path> tls) {
    this.tls = tls;
  }

  /** The client; empty while no dispatcher is known. */
  synchronized Optional<ByssusClient> follow(ClusterImage map) {
    Set<String> dispatchers =
        map.nodes().stream()
            .filter(node -> node.getRole() == NodeRole.DISPATCHER)
            .map(Node::getAddress)
            .collect(Collectors.toUnmodifiableSet());
    if (!dispatchers.isEmpty() && Collections.disjoint(dispatchers, endpoints)) {
      ByssusClientBuilder builder = ByssusClient.builder();
      tls.ifPresent(builder::tls);
      // If the certificates are being replaced, this throws, and the next call tries again.
      ByssusClient next =
          builder
              .endpoints(dispatchers)
              .retryPolicy(RetryPolicy.defaults().withAttemptTimeout(ATTEMPT_TIMEOUT))
              .closeTimeout(CLOSE_LIMIT)
              .userAgent("byssus-replayer")
              .callerName("byssus-replayer")
              .build();
      close();
      endpoints = dispatchers;
      client = Optional.of(next);
    }
    return client;
  }

  @Override
  public synchronized void close() {
    client.ifPresent(ByssusClient::close);
  }
}
