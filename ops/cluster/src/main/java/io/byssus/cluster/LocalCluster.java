package io.byssus.cluster;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.ClusterMapWatcher;
import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.ports.FreePorts;
import io.byssus.proto.admin.v1.AdminServiceGrpc;
import io.byssus.proto.admin.v1.InitClusterRequest;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.runtime.Await;
import io.byssus.runtime.DataDirectory;
import io.byssus.runtime.ProcessLifecycle;
import io.byssus.runtime.Readiness;
import io.byssus.runtime.SecurityMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A whole cluster in this JVM, on one data directory that stays: Kafka, one control-plane member,
 * servers, a dispatcher and a replayer, all on loopback. For {@code byssus local} and for tests
 * that kill nothing.
 *
 * <p>The first start initialises the cluster. A start on the same directory has everything that was
 * acknowledged, however the last one ended. One JVM at a time may use a directory.
 */
public final class LocalCluster implements AutoCloseable {
  // A slow machine takes minutes for all of it; no single step takes nearly as long.
  private static final Duration STEP_LIMIT = Duration.ofMinutes(2);
  private static final Duration POLL = Duration.ofMillis(20);
  private static final Map<String, Object> SMALL_STORAGE =
      Map.of("storage", Map.of("block-cache", "32MiB", "row-cache", "8MiB", "memtables", "32MiB"));

  private final ProcessLifecycle parts = new ProcessLifecycle(new Readiness());
  private final List<ClusterNode> nodes = new ArrayList<>();
  private final List<String> halted = new ArrayList<>();
  private final Set<String> haltReasons = new LinkedHashSet<>();
  private final Consumer<String> progress;
  private final Consumer<Throwable> onFault;
  private final SecurityMode mode;
  private final ClusterSecurity security;
  private String endpoint;
  private Optional<String> httpUrl = Optional.empty();
  private Optional<String> restoreReport = Optional.empty();

  private LocalCluster(
      LocalClusterConfig config, Consumer<String> progress, Consumer<Throwable> onFault) {
    this.mode = config.security();
    this.security = parts.closeAtStop("certificates", new ClusterSecurity(config.data(), "local"));
    this.progress = progress;
    this.onFault = onFault;
  }

  /** Like {@link #start(LocalClusterConfig, Consumer, Consumer)}, in silence. */
  public static LocalCluster start(LocalClusterConfig config)
      throws IOException, InterruptedException {
    return start(config, step -> {}, fault -> {});
  }

  /**
   * Starts a cluster; returns when it can be used and every replica has caught up with the log or
   * has halted: see {@link #halted()}.
   *
   * @param progress is given what is waited for, as each step begins: "Kafka and the nodes to
   *     start"; and later, while Kafka waits for its disk
   * @param onFault receives a fatal failure of Kafka or a node, during or after the start
   * @throws io.byssus.runtime.DirectoryInUseException where another process has the directory
   * @throws IOException where the directory cannot be used or the port is taken
   * @throws ClusterFailure where what is asked does not go with the data, or the cluster does not
   *     become ready
   */
  public static LocalCluster start(
      LocalClusterConfig config, Consumer<String> progress, Consumer<Throwable> onFault)
      throws IOException, InterruptedException {
    LocalCluster cluster = new LocalCluster(config, progress, onFault);
    try {
      cluster.startParts(config);
      return cluster;
    } catch (IOException | InterruptedException | RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  /** Where the dispatcher takes calls: host:port. */
  public String endpoint() {
    return endpoint;
  }

  /**
   * The URL of the console and the HTTP API, without a path.
   *
   * @throws IllegalStateException if the port is off
   */
  public String httpUrl() {
    return httpUrl.orElseThrow(() -> new IllegalStateException("the HTTP port is off"));
  }

  /** The certificates of a cluster with security. */
  public ClusterSecurity security() {
    return security;
  }

  /** The folder with the administrator's certificate of a cluster with security. */
  public Path adminDirectory() {
    return security.adminDirectory();
  }

  /** The replicas that had halted at the start, each with the reason, as sentences for people. */
  public List<String> halted() {
    return List.copyOf(halted);
  }

  /** What this start restored from a backup and what is lost; empty if it restored nothing. */
  public Optional<String> restoreReport() {
    return restoreReport;
  }

  /** The distinct reasons of {@link #halted()}, as the servers report them. */
  public List<String> haltReasons() {
    return List.copyOf(haltReasons);
  }

  /** Where the nodes of a role take calls: host:port each. */
  public List<String> addresses(NodeRole role) {
    return nodes.stream().filter(node -> node.role() == role).map(ClusterNode::address).toList();
  }

  /** Where the nodes of a role serve their metrics: host:port each. */
  public List<String> metricsAddresses(NodeRole role) {
    return nodes.stream()
        .filter(node -> node.role() == role)
        .map(ClusterNode::metricsAddress)
        .toList();
  }

  /** Stops all parts in good order, the dispatcher first and Kafka last. */
  @Override
  public void close() {
    parts.stop();
  }

  private void startParts(LocalClusterConfig config) throws IOException, InterruptedException {
    DataDirectory directory =
        parts.closeAtStop("data directory", DataDirectory.open(config.data()));
    FreePorts ports = parts.closeAtStop("ports", new FreePorts());
    IntStream.of(config.port(), config.kafkaPort(), config.httpPort().orElse(0))
        .filter(port -> port != 0)
        .forEach(ports::reserve);
    Optional<LocalRestore> restore = LocalRestore.settle(directory, config);
    LocalShape shape =
        LocalShape.settle(
            directory, restore.map(from -> config.withShards(from.shards())).orElse(config), ports);
    LocalStore store = LocalStore.settle(directory, config.backups());
    refuseTaken(config.port(), "choose another port with --port");
    refuseTaken(config.kafkaPort(), "choose another port with --kafka-port");
    refuseTaken(config.httpPort().orElse(0), "choose another port with --http-port");
    String needed =
        "stop that process, because the port is needed by the cluster in " + config.data();
    refuseTaken(shape.raftPort(), needed);
    refuseTaken(shape.controlPlanePort(), needed);

    place(config, shape, ports);
    Files.createDirectories(config.data().resolve(NodeSettings.PLUGINS));
    Files.createDirectories(config.data().resolve(NodeSettings.SECRETS));
    configureNodes(shape, store, config.httpPort().isPresent());
    progress.accept("Kafka and the nodes to start");
    EmbeddedNodes.openAll(nodes, this::open, parts::closeAtStop);
    InitClusterRequest settings = settings(shape);
    try (ControlPlaneClient client = connectToControlPlane()) {
      if (restore.isPresent()) {
        restore.get().run(directory, client, settings, progress);
        restoreReport = restore.map(LocalRestore::report);
      } else {
        progress.accept(
            "the log's Kafka topic to be created with " + shape.shards() + " partitions");
        client.call(STEP_LIMIT, to -> AdminServiceGrpc.newBlockingStub(to).initCluster(settings));
      }
    }
    awaitReady();
  }

  private ControlPlaneClient connectToControlPlane() {
    return new ControlPlaneClient(
        addresses(NodeRole.CONTROL_PLANE),
        security.controlPlane(List.of(name(NodeRole.CONTROL_PLANE, 1))));
  }

  private void configureNodes(LocalShape shape, LocalStore store, boolean http) throws IOException {
    configure(NodeRole.CONTROL_PLANE, 1, store.controlPlaneSettings());
    Map<String, Object> serverSettings = new LinkedHashMap<>(SMALL_STORAGE);
    serverSettings.putAll(store.serverSettings());
    for (int number = 1; number <= shape.servers(); number++) {
      configure(NodeRole.SERVER, number, serverSettings);
    }
    Map<String, Object> dispatcherSettings =
        http ? Map.of(NodeSettings.HTTP, NodeSettings.OWN_ADDRESS) : Map.of();
    configure(NodeRole.DISPATCHER, 1, dispatcherSettings);
    endpoint = addresses(NodeRole.DISPATCHER).get(0);
    httpUrl = Optional.of(node(NodeRole.DISPATCHER, 1).httpUrl(security)).filter(url -> http);
    configure(NodeRole.REPLAYER, 1, Map.of());
  }

  private AutoCloseable open(ClusterNode node) throws IOException {
    if (node.role() != NodeRole.KAFKA) {
      return EmbeddedNodes.open(node, onFault);
    }
    // Unlike the other nodes, Kafka stores its data directly in its folder.
    return new KafkaHost(node.folder(), node.port(), progress, onFault);
  }

  private static void refuseTaken(int port, String hint) throws IOException {
    if (port != 0 && !FreePorts.isFree(port)) {
      throw new IOException("port " + port + " is taken by another process; " + hint);
    }
  }

  private void place(LocalClusterConfig config, LocalShape shape, FreePorts ports) {
    int kafkaPort = config.kafkaPort() == 0 ? ports.next() : config.kafkaPort();
    Path data = nodeRoot(config.data());
    nodes.add(new ClusterNode("kafka", NodeRole.KAFKA, kafkaPort, 0, 0, data.resolve("kafka")));
    nodes.add(
        new ClusterNode(
            name(NodeRole.CONTROL_PLANE, 1),
            NodeRole.CONTROL_PLANE,
            shape.controlPlanePort(),
            ports.next(),
            shape.raftPort(),
            data.resolve(name(NodeRole.CONTROL_PLANE, 1))));
    for (int number = 1; number <= shape.servers(); number++) {
      nodes.add(ClusterNode.place(name(NodeRole.SERVER, number), NodeRole.SERVER, data, ports));
    }
    String dispatcher = name(NodeRole.DISPATCHER, 1);
    nodes.add(
        new ClusterNode(
            dispatcher,
            NodeRole.DISPATCHER,
            config.port() == 0 ? ports.next() : config.port(),
            ports.next(),
            config.httpPort().orElse(0) == 0 ? ports.next() : config.httpPort().getAsInt(),
            data.resolve(dispatcher)));
    nodes.add(ClusterNode.place(name(NodeRole.REPLAYER, 1), NodeRole.REPLAYER, data, ports));
  }

  /**
   * Earlier releases wrote a relative data directory into the nodes' files, which put each node's
   * data below that node's own folder. Such a directory keeps its layout.
   */
  private static Path nodeRoot(Path data) {
    Path folder = data.resolve(name(NodeRole.CONTROL_PLANE, 1));
    return Files.exists(folder.resolve(folder)) ? data : data.toAbsolutePath();
  }

  /** Writes the configuration of a node. */
  private void configure(NodeRole role, int number, Map<String, Object> more) throws IOException {
    ClusterNode node = node(role, number);
    Files.createDirectories(node.data());
    Map<String, Object> own = new LinkedHashMap<>(more);
    own.putAll(ClusterSecurity.settings(mode));
    Files.writeString(
        node.configuration(), NodeSettings.yaml(node, nodes, security.complete(node, own)));
  }

  private ClusterNode node(NodeRole role, int number) {
    return nodes.stream()
        .filter(n -> n.name().equals(name(role, number)))
        .findFirst()
        .orElseThrow();
  }

  private static String name(NodeRole role, int number) {
    return role.command() + "-" + number;
  }

  private static InitClusterRequest settings(LocalShape shape) {
    return InitClusterRequest.newBuilder()
        .setClusterName("local")
        .setShardCount(shape.shards())
        .setReplicationFactor(shape.replicationFactor())
        .setExpectedServers(shape.firstServers())
        .setLogReplicationFactor(1)
        .build();
  }

  private void awaitReady() throws InterruptedException {
    progress.accept("the shards to be assigned to servers");
    try (ControlPlaneClient client = connectToControlPlane();
        ClusterMapWatcher map = ClusterMapWatcher.start(client, Optional.empty(), "")) {
      if (map.await(image -> !image.shards().isEmpty(), STEP_LIMIT).isEmpty()) {
        throw new ClusterFailure("timed out waiting for the shards to be assigned to servers");
      }
      for (ClusterNode node : nodes) {
        if (node.role() == NodeRole.SERVER) {
          awaitReplicas(node, map);
        }
      }
    }
    progress.accept("the dispatcher to accept requests");
    try (HealthProbe dispatcher =
        new HealthProbe(endpoint, security.admin(name(NodeRole.DISPATCHER, 1)))) {
      if (!Await.until(STEP_LIMIT, POLL, dispatcher::serving)) {
        throw new ClusterFailure("timed out waiting for the dispatcher to accept requests");
      }
    }
  }

  private void awaitReplicas(ClusterNode server, ClusterMapWatcher map) {
    progress.accept(server.name() + " to catch up with the log");
    try (ServerView view = new ServerView(server.address(), security.admin(server.name()))) {
      view.awaitCaughtUpOrHalted(() -> shardsOf(server, map.current()), STEP_LIMIT)
          .forEach(
              (shard, reason) -> {
                halted.add("shard " + shard + " has halted on " + server.name() + ": " + reason);
                haltReasons.add(reason);
              });
    }
  }

  /** The shards assigned to a server, each to be caught up at any position. */
  private static Map<Integer, Long> shardsOf(ClusterNode server, ClusterImage image) {
    return image.shards().stream()
        .filter(shard -> shard.getReplicasList().contains(server.name()))
        .collect(Collectors.toMap(ShardAssignment::getShard, shard -> 0L));
  }
}
