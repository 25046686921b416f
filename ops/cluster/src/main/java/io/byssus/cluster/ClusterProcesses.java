package io.byssus.cluster;

import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.ports.FreePorts;
import io.byssus.proto.admin.v1.AdminServiceGrpc;
import io.byssus.proto.admin.v1.InitClusterRequest;
import io.byssus.runtime.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A throw-away cluster whose nodes are processes of their own, for the demo and for tests that kill
 * things: one Kafka broker or three, control-plane members, servers, dispatchers and replayers, all
 * on loopback.
 *
 * <p>Nodes are named by role and number, as in {@code server-2}. Each keeps its ports, its folder
 * and its log file over restarts. The folder belongs to the caller, who may remove it after {@link
 * #close()}. Every process ends within 5 s of this JVM's end, however it ends.
 *
 * <p>Thread-safe.
 */
public final class ClusterProcesses implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ClusterProcesses.class);
  private static final Duration POLL = Duration.ofMillis(50);
  private static final int TAIL_LINES = 30;

  private final ProcessesConfig config;
  private final Function<String, List<String>> classPathFlags;
  private final FreePorts ports = new FreePorts();
  private final Map<String, ClusterNode> nodes = new LinkedHashMap<>();
  private final ChildProcesses processes = new ChildProcesses();
  private final EmbeddedNodes embedded = new EmbeddedNodes();
  private final Set<String> embeddedNames = ConcurrentHashMap.newKeySet();
  private final Map<String, String> classPaths = new ConcurrentHashMap<>();
  private final Optional<BrokerGroup> brokers;
  private final ClusterSecurity security;

  /**
   * Chooses ports and writes every node's configuration; starts nothing.
   *
   * @throws IOException where the directory cannot be written
   */
  public ClusterProcesses(ProcessesConfig config) throws IOException {
    this(config, classPath -> List.of());
  }

  /** Also appends JVM flags that depend on a node's class path, such as a class-data archive. */
  public ClusterProcesses(ProcessesConfig config, Function<String, List<String>> classPathFlags)
      throws IOException {
    this.classPathFlags = classPathFlags;
    this.config = config;
    this.security = new ClusterSecurity(config.directory(), "test");
    Files.createDirectories(config.directory());
    if (config.replayers() > 0) {
      Files.createDirectories(config.directory().resolve(NodeSettings.PLUGINS));
      Files.createDirectories(config.directory().resolve(NodeSettings.SECRETS));
    }
    List<ClusterNode> all = config.place(ports);
    all.forEach(node -> nodes.put(node.name(), node));
    for (ClusterNode node : all) {
      prepare(node);
      setEmbedded(node.name(), config.embedded().test(node.name()));
      if (node.role() != NodeRole.KAFKA) {
        configure(node.name(), Map.of());
      }
    }
    brokers = config.brokers() == 1 ? Optional.empty() : Optional.of(new BrokerGroup(config, all));
    brokers.ifPresent(group -> processes.add(group.controller()));
  }

  /** Adds a node on new ports, to be configured and started. No other thread may use this. */
  public void add(String name, NodeRole role) throws IOException {
    nodes.put(name, ClusterNode.place(name, role, config.directory(), ports));
    prepare(node(name));
  }

  private void prepare(ClusterNode node) throws IOException {
    processes.add(new ChildProcess(node.name(), config.directory().resolve(node.name() + ".log")));
    Files.createDirectories(node.data());
  }

  /** The names of all nodes of a role. */
  public List<String> nodes(NodeRole role) {
    return nodes.values().stream()
        .filter(node -> node.role() == role)
        .map(ClusterNode::name)
        .toList();
  }

  /** The names of all nodes. */
  public Set<String> nodes() {
    return Set.copyOf(nodes.keySet());
  }

  /**
   * Returns a node's process.
   *
   * @throws IllegalArgumentException if the node is {@linkplain ProcessesConfig#withEmbedded
   *     embedded}
   */
  public ChildProcess process(String node) {
    if (isEmbedded(node)) {
      throw new IllegalArgumentException(node + " is embedded and has no process of its own");
    }
    return processes.get(node);
  }

  private boolean isEmbedded(String node) {
    return embeddedNames.contains(node(node).name());
  }

  /**
   * Chooses whether a stopped node runs in this JVM from its next start on, with the restrictions
   * of {@link ProcessesConfig#withEmbedded}. An embedded node runs this JVM's build, regardless of
   * {@link #runFrom}.
   *
   * @throws IllegalStateException if the node is running
   */
  public void setEmbedded(String node, boolean inThisJvm) {
    if (isRunning(node)) {
      throw new IllegalStateException(node + " is running; stop it first");
    }
    if (inThisJvm) {
      embeddedNames.add(node);
    } else {
      embeddedNames.remove(node);
    }
  }

  /** Where others are told to reach a node: host:port. */
  public String address(String node) {
    return node(node).address();
  }

  /** Where a node takes calls, whatever stands before it: host:port. */
  public String listenAddress(String node) {
    return node(node).listenAddress();
  }

  /** Where the other members of the control plane are told to reach a member: host:port. */
  public String raftAddress(String node) {
    return node(node).raftAddress();
  }

  /** Where a member of the control plane listens for the others: host:port. */
  public String raftListenAddress(String node) {
    return node(node).raftListenAddress();
  }

  /** Where one of several brokers listens for clients that log in (SCRAM-SHA-256): host:port. */
  public String loginAddress(String broker) {
    return node(broker).loginAddress();
  }

  /** Where a node's {@code /metrics} are: host:port. */
  public String metricsAddress(String node) {
    return node(node).metricsAddress();
  }

  /** The URL of a dispatcher's HTTP port, without a path. See {@link ProcessesConfig#withHttp}. */
  public String httpUrl(String dispatcher) {
    return node(dispatcher).httpUrl(security);
  }

  /** Where others are told to reach the nodes of a role: host:port each. */
  public List<String> addresses(NodeRole role) {
    return nodes(role).stream().map(this::address).toList();
  }

  /** The certificates, and the credentials with which each node is called. */
  public ClusterSecurity security() {
    return security;
  }

  /** Creates a client of the control plane, for its members' configured security modes. */
  public ControlPlaneClient connectToControlPlane() {
    return new ControlPlaneClient(
        addresses(NodeRole.CONTROL_PLANE), security.controlPlane(nodes(NodeRole.CONTROL_PLANE)));
  }

  /** Starts every node that does not run; returns at once. */
  public void startAll() throws IOException {
    if (brokers.isPresent()) {
      brokers.get().startController(config, embedded);
    }
    List<ClusterNode> inThisJvm = new ArrayList<>();
    for (ClusterNode node : nodes.values()) {
      if (!isRunning(node.name())) {
        if (isEmbedded(node.name())) {
          inThisJvm.add(node);
        } else {
          start(node.name());
        }
      }
    }
    embedded.startAll(inThisJvm, this::embed);
  }

  private AutoCloseable embed(ClusterNode node) throws IOException {
    return node.role() == NodeRole.KAFKA && brokers.isPresent()
        ? brokers.get().embed(node)
        : EmbeddedNodes.open(node, e -> log.error("{} has failed", node.name(), e));
  }

  private boolean isRunning(String node) {
    return isEmbedded(node) ? embedded.isRunning(node) : process(node).isAlive();
  }

  /**
   * Stops a node gracefully. Kills a process that has not exited within the timeout.
   *
   * @return whether the node stopped within the timeout
   */
  public boolean stop(String node, Duration timeout) {
    return isEmbedded(node) ? embedded.stop(node, timeout) : process(node).stop(timeout);
  }

  /** Starts a node, also again after its end; returns at once. */
  public void start(String node) throws IOException {
    start(node, Map.of());
  }

  /** Starts a stopped node in this JVM, typically after its last kill; see {@link #setEmbedded}. */
  public void startEmbedded(String node) throws IOException {
    setEmbedded(node, true);
    start(node);
  }

  /**
   * Starts a node with system properties of its own, beside its role's; returns at once.
   *
   * @throws IllegalStateException where it runs
   */
  public void start(String name, Map<String, String> properties) throws IOException {
    ClusterNode node = node(name);
    boolean inGroup = node.role() == NodeRole.KAFKA && brokers.isPresent();
    if (isEmbedded(name) && properties.isEmpty()) {
      embedded.add(name, embed(node));
      return;
    }
    var all = new LinkedHashMap<>(config.properties().getOrDefault(node.role(), Map.of()));
    all.putAll(properties);
    String classPath = classPaths.getOrDefault(name, config.classPath());
    JvmShape jvm = config.jvm(node.role()).withFlags(classPathFlags.apply(classPath));
    JavaCommand command =
        inGroup
            ? brokers.get().command(node, jvm, all)
            : new JavaCommand(jvm, all, config.mainClass(node.role()), node.arguments());
    process(name).start(command.words(), Map.of("CLASSPATH", classPath));
  }

  /** Kills a node and deletes its data, so that it starts again as if on a new disk. */
  public void destroy(String name) throws IOException {
    if (isRunning(name)) {
      process(name).kill();
    }
    ThrowAwayFolder.remove(node(name).data());
    Files.createDirectories(node(name).data());
  }

  /** Has a node run another build of Byssus from its next start on. */
  public void runFrom(String name, String classPath) {
    classPaths.put(node(name).name(), classPath);
  }

  /**
   * Writes a node's configuration file, which takes effect at its next start.
   *
   * @param own settings that replace or extend those of its role, such as {@link
   *     ClusterSecurity#settings}
   */
  public void configure(String name, Map<String, ?> own) throws IOException {
    ClusterNode node = node(name);
    Map<String, Object> more =
        new LinkedHashMap<>(config.settings().getOrDefault(node.role(), Map.of()));
    more.putAll(own);
    Files.writeString(
        node.configuration(),
        NodeSettings.yaml(node, List.copyOf(nodes.values()), security.complete(node, more)));
  }

  /**
   * Initialises the cluster; waits for the control plane, and until Kafka lists all brokers.
   *
   * @throws ClusterFailure if one of several brokers is not listed in time
   * @throws io.byssus.model.ByssusException where that is refused or does not happen in time
   */
  public void init(InitClusterRequest request, Duration limit) throws InterruptedException {
    if (brokers.isPresent()) {
      brokers.get().awaitAllListed(limit);
    }
    try (ControlPlaneClient client = connectToControlPlane()) {
      client.call(limit, channel -> AdminServiceGrpc.newBlockingStub(channel).initCluster(request));
    }
  }

  /**
   * Waits until every node serves.
   *
   * @throws ClusterFailure where a process has ended or time is up; with the ends of the logs
   */
  public void awaitReady(Duration limit) throws InterruptedException {
    long end = System.nanoTime() + limit.toNanos();
    for (String node : nodes.keySet()) {
      awaitServing(node, Duration.ofNanos(end - System.nanoTime()));
    }
  }

  /** Like {@link #awaitReady} for one node. */
  public void awaitServing(String name, Duration limit) throws InterruptedException {
    long end = System.nanoTime() + limit.toNanos();
    awaitServing(name, () -> System.nanoTime() - end > 0, "within the timeout");
  }

  /**
   * Waits until some nodes serve, on a machine of any speed.
   *
   * @param still for how long no process may log anything before it is given up
   * @throws ClusterFailure where a process has ended or nothing moves; with the end of its log
   */
  public void awaitServing(Collection<String> names, Duration still) throws InterruptedException {
    Stillness nothingMoves = new Stillness(still, processes::loggedBytes, System::nanoTime);
    for (String name : names) {
      awaitServing(
          name,
          nothingMoves::passed,
          "and no process of the cluster has logged anything for " + still.toSeconds() + " s");
    }
  }

  private void awaitServing(String name, BooleanSupplier timeIsUp, String why)
      throws InterruptedException {
    ClusterNode node = node(name);
    try (HealthProbe health = new HealthProbe(node.listenAddress(), security.admin(name))) {
      KafkaProbe kafka = new KafkaProbe(node.listenAddress());
      Await.until(
          Await.FOREVER,
          POLL,
          () -> {
            if (node.role() == NodeRole.KAFKA ? kafka.brokers() > 0 : health.serving()) {
              return true;
            }
            if (!isRunning(name)) {
              throw failure(name, "exited unexpectedly" + process(name).exitSuffix());
            }
            if (timeIsUp.getAsBoolean()) {
              throw failure(name, "has not become ready " + why);
            }
            return false;
          });
    }
  }

  /** The ends of all logs, for a person who asks why. */
  public String logTails(int lines) {
    return processes.logTails(lines);
  }

  /** Kills every process. Nothing is left to be flushed: the cluster is thrown away. */
  @Override
  public void close() {
    embedded.close();
    try (ports;
        security) {
      processes.close();
    }
  }

  private ClusterNode node(String name) {
    ClusterNode node = nodes.get(name);
    if (node == null) {
      throw new IllegalArgumentException(
          "the cluster has no node " + name + "; its nodes are " + nodes.keySet());
    }
    return node;
  }

  private ClusterFailure failure(String node, String problem) {
    ChildProcess process = processes.get(node);
    String tail =
        isEmbedded(node)
            ? ""
            : "; last lines of " + process.log() + ":\n" + process.logTail(TAIL_LINES);
    return new ClusterFailure(node + " " + problem + tail);
  }
}
