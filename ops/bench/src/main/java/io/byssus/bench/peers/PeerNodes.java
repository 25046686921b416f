package io.byssus.bench.peers;

import io.byssus.bench.engine.NotInstalledException;
import io.byssus.bench.load.Operation;
import io.byssus.bench.stage.Closing;
import io.byssus.bench.stage.Programs;
import io.byssus.databases.GuardedProcess;
import io.byssus.ports.FreePorts;
import io.byssus.runtime.Await;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The processes and connections of one {@link Peer}. */
public final class PeerNodes implements AutoCloseable {
  static final int COUNT = 3;
  static final String HOST = "127.0.0.1";

  private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);

  final Closing open = new Closing();
  private final FreePorts ports = open.add(new FreePorts());
  private final List<GuardedProcess> started = new ArrayList<>();
  private final Path folder;

  /** Keeps all files in a folder, which the caller deletes. */
  public PeerNodes(Path folder) {
    this.folder = folder;
  }

  static String executable(String name, String program) throws NotInstalledException {
    return Programs.find(name, "it with 'ops/install-test-programs " + program + "'");
  }

  /** Reserves a port for each node. */
  List<Integer> ports() {
    return Stream.generate(ports::next).limit(COUNT).toList();
  }

  Path folder(int node) throws IOException {
    return Files.createDirectories(folder.resolve("node-" + node));
  }

  /** Starts a node, and waits until it listens on a port. */
  void start(int node, List<String> command, int port) throws IOException {
    started.add(
        open.add(
            GuardedProcess.start(
                command, "KILL", folder(node).resolve("output"), () -> listens(port))));
  }

  private static boolean listens(int port) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (ConnectException e) {
      return false;
    }
  }

  /** Repeats a request until the nodes have formed a cluster that accepts it. */
  static void awaitAccepted(Operation request) throws Exception {
    long deadline = System.nanoTime() + READY_TIMEOUT.toNanos();
    while (true) {
      var result = new CompletableFuture<Throwable>();
      request.begin(result::complete);
      Throwable failure = result.get(READY_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      if (failure == null) {
        return;
      }
      if (System.nanoTime() - deadline > 0) {
        throw new IOException("the nodes did not form a cluster", failure);
      }
      Await.pause(Duration.ofMillis(200));
    }
  }

  /** The running processes. */
  public List<ProcessHandle> processes() {
    return started.stream().flatMap(GuardedProcess::processes).toList();
  }

  @Override
  public void close() throws Exception {
    open.close();
  }
}
