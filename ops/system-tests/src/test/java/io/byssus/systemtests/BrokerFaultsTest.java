package io.byssus.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.ReadOptions;
import io.byssus.client.status.HealthReport;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import io.byssus.model.ByssusException;
import io.byssus.model.CallHeaders;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.CheckHealthRequest;
import io.byssus.proto.admin.v1.StatusServiceGrpc;
import io.byssus.proto.internal.v1.LogIdentity;
import io.byssus.proto.kv.v1.ResolveRequest;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.testkit.proxy.FaultProxy;
import io.byssus.testkit.proxy.Passage;
import io.byssus.wal.KafkaWal;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Faults of one of three brokers, and of the network around a dispatcher. */
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class BrokerFaultsTest {
  private static final int SHARDS = 6;
  private static final String PASSWORD = "secret";
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final ReadOptions EVENTUAL =
      ReadOptions.defaults().withConsistency(Consistency.EVENTUAL);

  @RegisterExtension
  static final TestClusterExtension EXTENSION =
      new TestClusterExtension(
          "broker-faults",
          SHARDS,
          config ->
              config
                  .withNodes(1, 2, 1)
                  .withEmbedded(NodeRole.values())
                  .withThreeBrokers()
                  .withOtherPortsAdvertised());

  @Test
  void aBrokerCutOffFromItsControllerHoldsWritesUpForSecondsAndHidesNothingFromReads()
      throws Exception {
    TestCluster cluster = EXTENSION.cluster();
    ExecutorService threads = Executors.newCachedThreadPool();
    try (ByssusClient client = cluster.client().build()) {
      int id = client.admin().createNamespace("cut-off").id();
      List<ShardProbe> probes = new ArrayList<>();
      for (int shard = 0; shard < SHARDS; shard++) {
        Key record = Key.of(Partitions.in(shard, SHARDS, id, "p"));
        ShardProbe probe = new ShardProbe(client.namespace("cut-off"), record);
        probes.add(probe);
        threads.submit(probe);
      }
      TimeUnit.SECONDS.sleep(3);
      cluster.proxies().toController("kafka-1").cut();
      Awaitility.await("others lead its partitions")
          .atMost(Duration.ofSeconds(30))
          .pollInterval(Duration.ofMillis(500))
          .until(
              () -> {
                // A new client each time, because one may keep asking the broker that is cut off.
                try (Topics others = new Topics(cluster.processes().address("kafka-2"))) {
                  return !others.leaders(TestCluster.WAL_TOPIC).contains(1);
                }
              });
      Awaitility.await("every shard takes writes while the broker is still cut off")
          .atMost(Duration.ofSeconds(30))
          .until(() -> probes.stream().allMatch(probe -> probe.silent().toMillis() < 2_500));
      List<Integer> reads = probes.stream().map(ShardProbe::reads).toList();
      TimeUnit.SECONDS.sleep(15);
      awaitFinding(client, "RISK Kafka broker 1 is down; the log lacks a copy of 6 shards");
      cluster.proxies().toController("kafka-1").heal();
      TimeUnit.SECONDS.sleep(5);
      probes.forEach(ShardProbe::end);
      for (int shard = 0; shard < SHARDS; shard++) {
        ShardProbe probe = probes.get(shard);
        System.out.println(probe);
        assertEquals("", probe.missed());
        assertTrue(probe.reads() > reads.get(shard), "bounded reads go on: " + probe);
        assertTrue(!probe.failures().containsKey(ErrorCode.LOG_REFUSED), probe.toString());
        assertTrue(probe.longestGap().compareTo(Duration.ofSeconds(20)) < 0, probe.toString());
      }
    } finally {
      threads.shutdownNow();
    }
  }

  @Test
  void aLoginThatFailsAtFirstHoldsWritesUpOnlyUntilItSucceeds() throws Exception {
    try (Topics topics = new Topics(EXTENSION.cluster().kafka())) {
      topics.create("late-login", 1);
      try (KafkaWal wal = logIn("late", topics.identity("late-login"))) {
        wal.firstLook().get(30, TimeUnit.SECONDS);
        assertEquals(ErrorCode.LOG_UNAVAILABLE, failure(wal));
        topics.allow("late", "late-login", AclOperation.ALL);
        topics.createUser("late", PASSWORD);
        Awaitility.await("the log takes writes")
            .atMost(Duration.ofSeconds(15))
            .until(() -> failure(wal) == null);
      }
    }
  }

  @Test
  void whatAMissingRightKeepsOutIsCertainlyNotWritten() throws Exception {
    try (Topics topics = new Topics(EXTENSION.cluster().kafka())) {
      topics.create("no-right", 1);
      topics.createUser("reader", PASSWORD);
      topics.allow("reader", "no-right", AclOperation.READ);
      try (KafkaWal wal = logIn("reader", topics.identity("no-right"))) {
        wal.firstLook().get(30, TimeUnit.SECONDS);
        assertEquals(ErrorCode.LOG_UNAVAILABLE, failure(wal));
        topics.allow("reader", "no-right", AclOperation.WRITE);
        Awaitility.await("the log takes writes")
            .atMost(Duration.ofSeconds(15))
            .until(() -> failure(wal) == null);
      }
    }
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void anUnreachableBrokerIsNamedAndAnIsolatedDispatcherServesOnlyAsALastResort() throws Exception {
    TestCluster cluster = EXTENSION.cluster();
    cluster.createNamespace("isolated");
    try (ByssusClient client = cluster.client().build();
        RawClient raw = new RawClient(cluster.processes().address("dispatcher-1"))) {
      Namespace namespace = client.namespace("isolated");
      eventually(() -> namespace.put(Key.of("k"), "before"));
      assertTrue(Replicas.assertEqual(cluster) > 0);
      var resolve = ResolveRequest.newBuilder().setNamespace("isolated").build();
      // The broker stays connected to its controller, so it remains the leader of its partitions.
      List<FaultProxy> cut =
          Stream.of("kafka-2", "control-plane-1", "server-2")
              .map(node -> cluster.proxies().of(node).get(0))
              .toList();

      cut.get(0).set(Passage.DROP);
      awaitFinding(
          client,
          "FAULT Kafka broker 2 at %s does not respond; writes through dispatcher-1 fail for"
              .formatted(cluster.processes().address("kafka-2")));

      cut.get(1).set(Passage.DROP);
      // The check does not use up the deadline, so that the caller can try another dispatcher.
      var status =
          StatusServiceGrpc.newBlockingStub(raw.kv().getChannel())
              .withDeadlineAfter(1, TimeUnit.MINUTES);
      String failure =
          assertThrows(
                  StatusRuntimeException.class,
                  () -> status.checkHealth(CheckHealthRequest.getDefaultInstance()))
              .getMessage();
      assertTrue(failure.contains("no control-plane leader answered within 5000 ms"), failure);
      assertEquals(200, readiness().statusCode());
      assertEquals(SHARDS, raw.kv().resolve(resolve).getShardCount());

      cut.get(2).set(Passage.DROP);
      eventually(() -> assertEquals(503, readiness().statusCode()));
      assertTrue(readiness().body().contains("this dispatcher is isolated"));
      var failover = new Metadata();
      failover.put(CallHeaders.FAILOVER, "true");
      var withHeader =
          raw.kv().withInterceptors(MetadataUtils.newAttachHeadersInterceptor(failover));
      RawClient.assertFails(ErrorCode.SHUTTING_DOWN, () -> withHeader.resolve(resolve));
      assertEquals(SHARDS, raw.kv().resolve(resolve).getShardCount());
      assertEquals("before", namespace.get(Key.of("k"), EVENTUAL).orElseThrow().valueUtf8());

      cut.forEach(FaultProxy::heal);
      eventually(() -> assertEquals(200, readiness().statusCode()));
      eventually(() -> namespace.put(Key.of("k"), "after"));
      eventually(
          () -> {
            HealthReport health = client.status().health();
            assertTrue(health.healthy(), health.toString());
          });
    }
  }

  private static HttpResponse<String> readiness() throws Exception {
    URI uri =
        URI.create(
            "http://" + EXTENSION.cluster().processes().metricsAddress("dispatcher-1") + "/readyz");
    return HTTP.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
  }

  private static void awaitFinding(ByssusClient client, String start) {
    eventually(
        () -> {
          List<String> found =
              client.status().health().findings().stream()
                  .map(each -> each.severity() + " " + each.problem())
                  .toList();
          assertTrue(found.stream().anyMatch(each -> each.startsWith(start)), found.toString());
          found.forEach(System.out::println);
        });
  }

  private static void eventually(ThrowingRunnable assertion) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(500))
        .ignoreExceptionsInstanceOf(ByssusClientException.class)
        .untilAsserted(assertion);
  }

  private static KafkaWal logIn(String user, LogIdentity log) {
    ClusterProcesses processes = EXTENSION.cluster().processes();
    String brokers =
        processes.nodes(NodeRole.KAFKA).stream()
            .map(processes::loginAddress)
            .collect(Collectors.joining(","));
    Map<String, String> login =
        Map.of(
            "security.protocol",
            "SASL_PLAINTEXT",
            "sasl.mechanism",
            "SCRAM-SHA-256",
            "sasl.jaas.config",
            "org.apache.kafka.common.security.scram.ScramLoginModule required username=\""
                + user
                + "\" password=\""
                + PASSWORD
                + "\";");
    return new KafkaWal(new KafkaClients(brokers, login), log, 1);
  }

  /** What a write fails with; null where it is acknowledged. */
  private static ErrorCode failure(KafkaWal wal) throws Exception {
    try {
      wal.append(0, LogRecord.newBuilder().setFormatVersion(1).build()).get(60, TimeUnit.SECONDS);
      return null;
    } catch (ExecutionException e) {
      return ((ByssusException) e.getCause()).code();
    }
  }
}
