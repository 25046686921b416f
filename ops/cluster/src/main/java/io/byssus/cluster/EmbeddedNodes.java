package io.byssus.cluster;

import com.google.common.base.Throwables;
import io.byssus.clustermap.Threads;
import io.byssus.controlplane.config.ControlPlaneConfig;
import io.byssus.controlplane.node.ControlPlaneMain;
import io.byssus.dispatcher.DispatcherConfig;
import io.byssus.dispatcher.DispatcherMain;
import io.byssus.kafka.EmbeddedKafka;
import io.byssus.replayer.ReplayerConfig;
import io.byssus.replayer.ReplayerMain;
import io.byssus.runtime.ProcessLifecycle;
import io.byssus.runtime.Readiness;
import io.byssus.runtime.config.ConfigReader;
import io.byssus.runtime.node.NodeProcess;
import io.byssus.server.ServerConfig;
import io.byssus.server.ServerMain;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The nodes that run in this JVM. Thread-safe. */
final class EmbeddedNodes implements AutoCloseable {
  private final ProcessLifecycle all = new ProcessLifecycle(new Readiness());
  private final Map<String, ProcessLifecycle> running = new ConcurrentHashMap<>();

  /** Takes ownership of a running node. */
  void add(String name, AutoCloseable node) {
    ProcessLifecycle one = new ProcessLifecycle(new Readiness());
    one.closeAtStop(name, node);
    running.put(name, one);
    all.closeAtStop(name, (AutoCloseable) one::stop);
  }

  boolean isRunning(String node) {
    return running.containsKey(node);
  }

  /** Stops a node, and returns whether it stopped within the timeout. */
  boolean stop(String node, Duration timeout) {
    long start = System.nanoTime();
    Optional.ofNullable(running.remove(node)).ifPresent(ProcessLifecycle::stop);
    return System.nanoTime() - start <= timeout.toNanos();
  }

  /** Starts nodes as {@link #openAll} does, and takes ownership of them. */
  synchronized void startAll(List<ClusterNode> nodes, Opener opener) throws IOException {
    openAll(nodes, opener, this::add);
  }

  /** Waits for {@link #startAll}, and stops the nodes in the reverse order of their starts. */
  @Override
  public synchronized void close() {
    all.stop();
    running.clear();
  }

  /**
   * Starts nodes, with one thread for each role, and returns when every start has ended.
   *
   * @param owner receives the nodes that have started, in the given order, even if others failed
   * @throws IOException the first failure in that order
   */
  static void openAll(
      List<ClusterNode> nodes, Opener opener, BiConsumer<String, AutoCloseable> owner)
      throws IOException {
    Map<NodeRole, ExecutorService> threads = new EnumMap<>(NodeRole.class);
    Map<String, CompletableFuture<AutoCloseable>> starts = new LinkedHashMap<>();
    for (ClusterNode node : nodes) {
      ExecutorService thread =
          threads.computeIfAbsent(node.role(), role -> Threads.pool("start-" + role.command(), 1));
      starts.put(node.name(), CompletableFuture.supplyAsync(() -> open(opener, node), thread));
    }
    threads.values().forEach(ExecutorService::shutdown);
    List<Throwable> failures = new ArrayList<>();
    starts.forEach(
        (name, start) -> {
          try {
            // Not interruptible, because an abandoned start would leave a node without an owner.
            owner.accept(name, start.join());
          } catch (CompletionException e) {
            failures.add(e.getCause());
          }
        });
    if (failures.isEmpty()) {
      return;
    }
    Throwable first = failures.remove(0);
    failures.forEach(first::addSuppressed);
    Throwables.throwIfInstanceOf(first, IOException.class);
    Throwables.throwIfInstanceOf(first, Error.class);
    throw (RuntimeException) first;
  }

  private static AutoCloseable open(Opener opener, ClusterNode node) {
    try {
      return opener.open(node);
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }

  /** Starts one node. */
  interface Opener {
    AutoCloseable open(ClusterNode node) throws IOException;
  }

  /**
   * Starts a node from its configuration file. It runs until the result is closed.
   *
   * @param onFault receives a fatal failure after the start
   */
  static AutoCloseable open(ClusterNode node, Consumer<Throwable> onFault) throws IOException {
    Path file = node.configuration();
    return switch (node.role()) {
      case KAFKA -> {
        EmbeddedKafka kafka =
            EmbeddedKafka.start(node.data(), node.port(), node.advertised().port());
        kafka.fault().thenAccept(onFault);
        yield kafka;
      }
      case CONTROL_PLANE -> {
        ControlPlaneConfig config = ConfigReader.read(file, ControlPlaneConfig::read);
        yield NodeProcess.embed(node.name(), ControlPlaneMain.starter(config), onFault);
      }
      case SERVER -> {
        ServerConfig config = ConfigReader.read(file, ServerConfig::read);
        yield NodeProcess.embed(node.name(), () -> ServerMain.start(config), onFault);
      }
      case DISPATCHER -> {
        DispatcherConfig config = ConfigReader.read(file, DispatcherConfig::read);
        yield NodeProcess.embed(node.name(), () -> DispatcherMain.start(config), onFault);
      }
      case REPLAYER -> {
        ReplayerConfig config = ConfigReader.read(file, ReplayerConfig::read);
        yield NodeProcess.embed(node.name(), () -> ReplayerMain.start(config), onFault);
      }
    };
  }
}
