package io.byssus.bench.stage;

import io.byssus.client.ByssusClient;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.MultiGetResult;
import io.byssus.client.Namespace;
import io.byssus.client.ReadOptions;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.JvmShape;
import io.byssus.cluster.NodeRole;
import io.byssus.cluster.ProcessesConfig;
import io.byssus.runtime.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;

/** A cluster with a replayer, and a client of it. */
final class ReplayerCluster implements AutoCloseable {
  static final ReadOptions EVENTUAL = ReadOptions.defaults().withConsistency(Consistency.EVENTUAL);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration LIMIT = Duration.ofMinutes(5);

  private final Closing open;
  private final Path folder;
  private final ClusterProcesses processes;
  private final ByssusClient client;

  private ReplayerCluster(
      Closing open, Path folder, ClusterProcesses processes, ByssusClient client) {
    this.open = open;
    this.folder = folder;
    this.processes = processes;
    this.client = client;
  }

  /** What is done on a cluster. */
  @FunctionalInterface
  interface Use<T> {
    T of(ReplayerCluster cluster) throws Exception;
  }

  /** Starts all, and then what uses it; where that fails, nothing runs any more. */
  static <T> T start(Stage stage, JvmShape replayer, Use<T> use) throws Exception {
    // A pause between two measurements must not add a wake-up to a latency.
    return start(
        stage,
        config ->
            config
                .withJvm(NodeRole.REPLAYER, replayer)
                .withSetting(NodeRole.REPLAYER, "sleep-after", "7d"),
        use);
  }

  /** Starts a cluster with a changed configuration. */
  static <T> T start(Stage stage, UnaryOperator<ProcessesConfig> change, Use<T> use)
      throws Exception {
    Closing open = new Closing();
    try {
      stage.report("starting a cluster with a replayer");
      Path folder = stage.newFolder("cluster");
      ProcessesConfig config =
          change.apply(OwnCluster.config(folder, stage.main()).withReplayers(1));
      ClusterProcesses processes = OwnCluster.start(config, Stage.SHARDS, open);
      ByssusClient client =
          open.add(
              ByssusClient.builder().endpoints(processes.addresses(NodeRole.DISPATCHER)).build());
      return use.of(new ReplayerCluster(open, folder, processes, client));
    } catch (Exception e) {
      try (open) {
        throw e;
      }
    }
  }

  /** Something that is closed with the cluster, and before it. */
  <T extends AutoCloseable> T add(T part) {
    return open.add(part);
  }

  ByssusClient client() {
    return client;
  }

  ClusterProcesses processes() {
    return processes;
  }

  List<ProcessHandle> handles() {
    return handles(processes.nodes());
  }

  private List<ProcessHandle> handles(Collection<String> nodes) {
    return nodes.stream()
        .map(node -> ProcessHandle.of(processes.process(node).pid()).orElseThrow())
        .toList();
  }

  List<ProcessHandle> handlesWithoutReplayer() {
    List<String> nodes = new ArrayList<>(processes.nodes());
    nodes.removeAll(processes.nodes(NodeRole.REPLAYER));
    return handles(nodes);
  }

  /** The address of a dispatcher. */
  String endpoint() {
    return processes.addresses(NodeRole.DISPATCHER).get(0);
  }

  /** Where its Kafka is. */
  String kafka() {
    return String.join(",", processes.addresses(NodeRole.KAFKA));
  }

  /**
   * Lets the cluster use only the processor time that other processes leave.
   *
   * @throws IOException if Linux's {@code chrt} is missing or fails
   */
  void lowerPriority() throws IOException, InterruptedException {
    for (String node : processes.nodes()) {
      String pid = Long.toString(processes.process(node).pid());
      var chrt = new ProcessBuilder("chrt", "--all-tasks", "--idle", "--pid", "0", pid);
      if (chrt.inheritIO().start().waitFor() != 0) {
        throw new IOException("chrt failed for " + node);
      }
    }
  }

  /** Reads the metrics of its replayer. */
  MetricsReader replayerMetrics() {
    return new MetricsReader(processes.metricsAddress(processes.nodes(NodeRole.REPLAYER).get(0)));
  }

  /** Writes a file that definitions name. */
  void secret(String name, String text) throws IOException {
    Files.writeString(folder.resolve("secrets").resolve(name), text);
  }

  /** Installs a class that depends only on the JDK and its interface as a plug-in. */
  void plugin(Class<?> type) throws IOException {
    String file = type.getName().replace('.', '/') + ".class";
    Path directory = Files.createDirectories(folder.resolve("plugins").resolve(type.getName()));
    try (var jar = new JarOutputStream(Files.newOutputStream(directory.resolve("plugin.jar")));
        var bytes = type.getResourceAsStream("/" + file)) {
      jar.putNextEntry(new JarEntry(file));
      bytes.transferTo(jar);
    }
  }

  /** Applies definitions, of which one fills namespaces; returns when so many are served. */
  void serve(String kind, String name, int namespaces, String definitions)
      throws InterruptedException, TimeoutException {
    client.definitions().apply(definitions);
    await(() -> serves(kind, name, namespaces), kind + " " + name + " to become readable");
  }

  private boolean serves(String kind, String name, int namespaces) {
    return client
        .definitions()
        .get(kind, name)
        .serving()
        .filter(generation -> generation.namespaces().size() >= namespaces)
        .isPresent();
  }

  /** Waits until all of some records can be read; asks seldom, as that costs the cluster, too. */
  void awaitReadable(Namespace namespace, List<Key> keys)
      throws InterruptedException, TimeoutException {
    List<Key> missing = new ArrayList<>(keys);
    await(
        () -> {
          MultiGetResult read = namespace.multiGet(missing, EVENTUAL);
          missing.removeIf(read.records()::containsKey);
          return missing.isEmpty();
        },
        "the benchmark's records to arrive in namespace '" + namespace.name() + "'");
  }

  static void await(BooleanSupplier arrived, String awaited)
      throws InterruptedException, TimeoutException {
    if (!Await.until(LIMIT, POLL_INTERVAL, arrived::getAsBoolean)) {
      throw new TimeoutException(
          "timed out after " + LIMIT.toMinutes() + " minutes waiting for " + awaited);
    }
  }

  @Override
  public void close() throws Exception {
    open.close();
  }
}
