package io.byssus.systemtests.hosts;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.byssus.client.ByssusClient;
import io.byssus.client.admin.MemberDescription;
import io.byssus.client.admin.ReplicaState;
import io.byssus.systemtests.CommandResult;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartitionInfo;

/** Sets up and inspects the cluster, as an operator on the client's host does. */
final class HostCluster {
  /** The namespace of the key-value load. */
  static final String NAMESPACE = "kv";

  private static final List<String> ENDPOINTS =
      Network.CLUSTER_HOSTS.stream()
          .map(host -> "dispatcher-" + host + ".byssus.internal:7400")
          .toList();
  private static final String KAFKA =
      "kafka-1.internal:9092,kafka-2.internal:9092,kafka-3.internal:9092";
  private static final String DEFINITIONS =
      """
      apiVersion: byssus/v1
      kind: ChangeSource
      metadata: {name: pg}
      spec:
        partitions: 4
        postgresql: {address: '%1$s:%2$s', database: shop, user: capture, passwordFile: pg}
        tables: [public.*]
      ---
      apiVersion: byssus/v1
      kind: ChangeSource
      metadata: {name: my}
      spec:
        partitions: 4
        mysql: {address: '%1$s:%3$s', user: capture, passwordFile: my}
        tables: [shop.orders]
      ---
      apiVersion: byssus/v1
      kind: View
      metadata: {name: pages}
      spec:
        partitions: 4
        from: pg
        table: public.orders
        joins: [{name: c, one: public.customers, by: customer}]
        document: {v: row.v + row.c.v}
      ---
      apiVersion: byssus/v1
      kind: Sink
      metadata: {name: cache}
      spec:
        from: pg
        tables: [public.orders]
        redis: {address: '%1$s:%4$s', key: key.id, mode: write}
      ---
      apiVersion: byssus/v1
      kind: Sink
      metadata: {name: mirror}
      spec: {from: my}
      ---
      apiVersion: byssus/v1
      kind: Signal
      metadata: {name: seen}
      spec: {partitions: 4, topic: visits, id: event.id, value: "{'v': 1}", keepLast: 10}
      """;

  private final ClusterFiles files;
  private final HostProcesses processes;
  private final Databases databases;
  private final Poller poller;
  private ByssusClient operator;

  /** The hosts that have a special part. */
  record Leaders(int capture, int raft, int kafka) {
    @Override
    public String toString() {
      return "Raft leader on host %s, PostgreSQL capture on %s, Kafka controller on %s"
          .formatted(raft, capture, kafka);
    }
  }

  HostCluster(ClusterFiles files, HostProcesses processes, Databases databases, Poller poller) {
    this.files = files;
    this.processes = processes;
    this.databases = databases;
    this.poller = poller;
  }

  /** Starts all processes and initialises the cluster. */
  void start() throws IOException, InterruptedException, TimeoutException {
    List<String> certs =
        new ArrayList<>(List.of("certs", "create", "--out=" + files.certificates()));
    for (int host : Network.CLUSTER_HOSTS) {
      processes.startKafka(host);
      for (String role : HostProcesses.roles(host)) {
        certs.add(files.writeRole(role, host).toString());
      }
    }
    byssus(certs);
    for (int host : Network.CLUSTER_HOSTS) {
      processes.startRoles(host);
    }
    awaitPorts();
    administer(
        "admin",
        "init",
        "--name=shop",
        "--shards=6",
        "--replication-factor=3",
        "--expected-servers=3",
        "--log-replication-factor=3",
        "--timeout=60s");
    operator = newClient();
    poller.retry(
        "no namespace",
        () ->
            operator.admin().listNamespaces().isEmpty()
                ? operator.admin().createNamespace(NAMESPACE)
                : operator.admin().describeNamespace(NAMESPACE));
  }

  /** Waits for dispatchers, members and brokers, which is much cheaper than repeating a command. */
  private void awaitPorts() throws IOException, InterruptedException, TimeoutException {
    for (int host : Network.CLUSTER_HOSTS) {
      for (int port : List.of(7400, 7402, 9092)) {
        String address = Network.address(host);
        poller
            .retry("nothing listens on " + address + ":" + port, () -> new Socket(address, port))
            .close();
      }
    }
  }

  /** Applies the definitions, and waits until their results are readable. */
  void define() throws IOException, InterruptedException, TimeoutException {
    Path file =
        Files.writeString(
            files.directory().resolve("definitions.yaml"),
            DEFINITIONS.formatted(
                Network.address(Network.CLIENT_HOST),
                Databases.POSTGRES_PORT,
                Databases.MYSQL_PORT,
                databases.redisPort()));
    administer("apply", "-f", file.toString());
    poller.retry(
        "no topic for events",
        () -> {
          PipelineLoad.sendEvent(operator, "first");
          return true;
        });
    administer("apply", "-f", file.toString(), "--wait=1m");
  }

  /** Returns a new client of all dispatchers, with default settings. */
  ByssusClient newClient() {
    return ByssusClient.builder().endpoints(ENDPOINTS).tls(adminCertificate()).build();
  }

  Leaders leaders() throws InterruptedException, TimeoutException {
    return poller.retry(
        "no leaders", () -> new Leaders(databases.captureHost(), raftLeader(), kafkaController()));
  }

  /**
   * Waits until all nodes are up and all replicas of Byssus and Kafka are in sync.
   *
   * @param balanced whether each partition must also be led by its preferred broker
   */
  void awaitInSync(boolean balanced) throws InterruptedException, TimeoutException {
    try (Admin kafka = Admin.create(Map.of("bootstrap.servers", KAFKA))) {
      poller.untilEmpty("Kafka is not in sync", () -> partitionsOutOfSync(kafka, balanced));
    }
    poller.untilEmpty("Byssus is not in sync", this::nodesOutOfSync);
  }

  private List<String> nodesOutOfSync() {
    List<String> problems = new ArrayList<>();
    operator.admin().listNodes().stream()
        .filter(node -> !node.up())
        .forEach(node -> problems.add(node.id() + " is down"));
    operator.admin().listShards().stream()
        .flatMap(shard -> shard.replicas().stream())
        .filter(replica -> replica.state() != ReplicaState.CAUGHT_UP)
        .forEach(replica -> problems.add(replica.toString()));
    return problems;
  }

  private static List<String> partitionsOutOfSync(Admin kafka, boolean balanced)
      throws InterruptedException, ExecutionException {
    var names = kafka.listTopics(new ListTopicsOptions().listInternal(true)).names().get();
    List<String> problems = new ArrayList<>();
    for (TopicDescription topic : kafka.describeTopics(names).allTopicNames().get().values()) {
      for (TopicPartitionInfo partition : topic.partitions()) {
        if (partition.isr().size() < partition.replicas().size()
            || (balanced && !partition.replicas().get(0).equals(partition.leader()))) {
          problems.add(topic.name() + "-" + partition.partition());
        }
      }
    }
    return problems;
  }

  private int raftLeader() {
    MemberDescription leader =
        operator.members().list().stream()
            .filter(MemberDescription::leader)
            .findAny()
            .orElseThrow();
    return Integer.parseInt(leader.id().substring("cp-".length()));
  }

  private int kafkaController() throws IOException {
    List<JsonNode> states = new ArrayList<>();
    for (int host : Network.CLUSTER_HOSTS) {
      Path file = files.kafkaLogs(host).resolve("__cluster_metadata-0/quorum-state");
      states.add(new ObjectMapper().readTree(file.toFile()));
    }
    return states.stream()
        .filter(state -> state.get("leaderId").asInt() > 0)
        .max(Comparator.comparingInt(state -> state.get("leaderEpoch").asInt()))
        .orElseThrow()
        .get("leaderId")
        .asInt();
  }

  private Path adminCertificate() {
    return files.certificates().resolve("admin");
  }

  /** Repeats a command on the cluster until it succeeds. */
  private void administer(String... words) throws InterruptedException, TimeoutException {
    List<String> all = new ArrayList<>(List.of(words));
    all.add("--endpoint=" + String.join(",", ENDPOINTS));
    all.add("--tls=" + adminCertificate());
    poller.retry("a command still fails", () -> byssus(all));
  }

  /** Runs a command in this JVM, and logs its output. */
  private String byssus(List<String> words) throws IOException {
    CommandResult result = CommandResult.run(words, "");
    Files.writeString(files.log("commands"), result + "\n", CREATE, APPEND);
    if (result.exitCode() != 0) {
      throw new IOException(result.toString());
    }
    return result.output();
  }
}
