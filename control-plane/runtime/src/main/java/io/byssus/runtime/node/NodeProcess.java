package io.byssus.runtime.node;

import io.byssus.clustermap.Threads;
import io.byssus.model.ByssusException;
import io.byssus.runtime.Await;
import io.byssus.runtime.ProcessLifecycle;
import io.byssus.runtime.Readiness;
import io.byssus.runtime.config.ConfigException;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a node of any role as a process of its own, or as if it were one. */
public final class NodeProcess {
  private static final Logger log = LoggerFactory.getLogger(NodeProcess.class);
  private static final int FAILED = 1;
  private static final int BAD_CONFIG = 2;

  private NodeProcess() {}

  /** Starts a new instance of a node. */
  @FunctionalInterface
  public interface Starter {
    /** See {@link NodeRuntime#start}. */
    NodeRuntime start() throws IOException;
  }

  /**
   * Runs a node until the process is stopped.
   *
   * @param role the role's name in error messages
   * @param exitWithStdin whether the process stops when its standard input ends
   * @param configure reads the configuration and returns what to start
   * @return the exit code: 0 after an orderly stop, 1 if the node could not start, 2 if the
   *     configuration is invalid
   */
  public static int run(
      String role, boolean exitWithStdin, Supplier<NodeRuntime.Assembly> configure) {
    NameCaches.shorten();
    try {
      NodeRuntime.Assembly assembly = configure.get();
      runWithRestarts(ProcessLifecycle.ofProcess(exitWithStdin), assembly);
      return 0;
    } catch (ConfigException e) {
      System.err.println(e.getMessage());
      return BAD_CONFIG;
    } catch (IOException | ByssusException e) {
      System.err.println("byssus " + role + ": " + e.getMessage());
      return FAILED;
    }
  }

  /**
   * Starts the node again whenever it stops with {@link ProcessLifecycle#beginAnew}. If a start
   * fails, the process is stopped before this method throws, so that the caller chooses the exit
   * code.
   */
  static void runWithRestarts(ProcessLifecycle process, NodeRuntime.Assembly assembly)
      throws IOException {
    Starter starter = () -> process.closeAtStop("node", new NodeRuntime()).start(assembly);
    try {
      restartOnRequest(starter.start(), starter);
    } catch (IOException | RuntimeException e) {
      process.stop();
      throw e;
    }
    process.awaitStopped();
  }

  /**
   * Starts a node inside this JVM, and restarts it as {@link #run} does until the result is closed.
   *
   * @param onFault receives the failure of a restart
   * @throws IOException if the first start fails
   */
  public static AutoCloseable embed(String name, Starter starter, Consumer<Throwable> onFault)
      throws IOException {
    ProcessLifecycle owner = new ProcessLifecycle(new Readiness());
    Starter owned = () -> owner.closeAtStop(name, starter.start());
    NodeRuntime first = owned.start();
    Runnable restart =
        () -> {
          try {
            restartOnRequest(first, owned);
          } catch (IOException | RuntimeException e) {
            log.error("Failed to restart a node: node={}", name, e);
            onFault.accept(new IOException(name + " failed to restart: " + e.getMessage(), e));
          }
        };
    Thread restarts = Threads.start(name + "-restarts", restart);
    return () -> {
      owner.stop();
      Threads.join(restarts, Await.FOREVER);
    };
  }

  private static void restartOnRequest(NodeRuntime first, Starter starter) throws IOException {
    ProcessLifecycle node = first.lifecycle();
    node.awaitStopped();
    while (node.beginsAnew()) {
      node = starter.start().lifecycle();
      node.awaitStopped();
    }
  }
}
