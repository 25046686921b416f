package io.byssus.runtime.node;

import io.byssus.model.ByssusException;
import io.byssus.runtime.ExitWithStdin;
import io.byssus.runtime.ProcessLifecycle;
import io.byssus.runtime.Readiness;
import io.byssus.runtime.config.ConfigException;
import java.io.IOException;
import java.util.function.Supplier;

/** Runs a node of any role as a process of its own. */
public final class NodeProcess {
  private static final int FAILED = 1;
  private static final int BAD_CONFIG = 2;

  private NodeProcess() {}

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
    try {
      NodeRuntime.Assembly assembly = configure.get();
      ProcessLifecycle process = new ProcessLifecycle(new Readiness());
      process.stopOnSignals();
      if (exitWithStdin) {
        ExitWithStdin.watch(process);
      }
      runWithRestarts(process, assembly);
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
    NodeRuntime node;
    do {
      node = process.closeAtStop("node", new NodeRuntime());
      try {
        node.start(assembly);
      } catch (IOException | RuntimeException e) {
        process.stop();
        throw e;
      }
      node.lifecycle().awaitStopped();
    } while (node.lifecycle().beginsAnew());
    process.awaitStopped();
  }
}
