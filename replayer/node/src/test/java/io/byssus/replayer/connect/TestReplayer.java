package io.byssus.replayer.connect;

import static org.awaitility.Awaitility.await;

import io.byssus.clustermap.PeerCredentials;
import io.byssus.runtime.GrpcListener;
import io.byssus.runtime.Readiness;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.kafka.KafkaClients;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/** As much of a replayer as Kafka Connect needs. */
final class TestReplayer implements AutoCloseable {
  final SimpleMeterRegistry metrics = new SimpleMeterRegistry();

  private final AtomicLong transactionNanos = new AtomicLong();
  private final AtomicLong transactionChecks = new AtomicLong();
  final ConnectHost connect =
      new ConnectHost(metrics, PeerCredentials.PLAINTEXT, this::transactionTime);
  private final GrpcListener listener;
  private final ConnectSettings settings;

  TestReplayer(String nodeId, String bootstrap, Path secrets) throws IOException {
    this("test", nodeId, bootstrap, secrets);
  }

  TestReplayer(String cluster, String nodeId, String bootstrap, Path secrets) throws IOException {
    this(cluster, nodeId, new KafkaClients(bootstrap), secrets);
  }

  TestReplayer(String cluster, String nodeId, KafkaClients kafka, Path secrets) throws IOException {
    settings = new ConnectSettings(cluster, nodeId, kafka, Optional.empty(), Optional.of(secrets));
    listener =
        GrpcListener.on(new HostPort("127.0.0.1", 0), new Readiness(), metrics)
            .service(new WorkerCallService(connect))
            .start();
    connect.start(listener.address().toString());
  }

  /** Called once in each check, after the transactions were listed. */
  private long transactionTime() {
    long now = transactionNanos.get();
    transactionChecks.incrementAndGet();
    return now;
  }

  /** Waits until a whole check has seen the transactions that are open now. */
  void awaitTransactionCheck() {
    long before = transactionChecks.get();
    await().atMost(Duration.ofMinutes(2)).until(() -> transactionChecks.get() >= before + 2);
  }

  /** Advances the clock of open transactions, which otherwise stands still. */
  void ageTransactions(Duration time) {
    transactionNanos.addAndGet(time.toNanos());
  }

  /** Asks for these connectors: owner to name to configuration. */
  void want(
      Map<String, Map<String, Map<String, String>>> connectors, Set<String> removing, int newest) {
    connect.want(
        settings,
        new WantedConnectors(
            connectors, connectors.keySet(), removing, Set.of(), Set.of(), newest));
  }

  /** Like {@link #want}, with a frozen owner. */
  void wantBesideFrozen(
      Map<String, Map<String, Map<String, String>>> connectors, String frozen, int newest) {
    Set<String> live = new HashSet<>(connectors.keySet());
    live.add(frozen);
    connect.want(
        settings,
        new WantedConnectors(connectors, live, Set.of(), Set.of(frozen), Set.of(), newest));
  }

  @Override
  public void close() {
    connect.close();
    listener.close();
  }
}
