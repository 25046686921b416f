package io.byssus.demo;

import io.byssus.cli.core.Logging;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.ExitCleanUp;
import io.byssus.cluster.LogTail;
import io.byssus.cluster.ProcessesConfig;
import io.byssus.cluster.ThrowAwayFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

/**
 * The cluster of a demo. All its processes have ended and all files are removed when {@link #run}
 * returns, and also when the JVM is asked to end before.
 */
final class DemoCluster {
  static final int LOG_LINES = 25;
  private static final String OWN_LOG = "demo.log";

  private final DemoScreen screen;
  private final String main;
  private final Path temporary;

  /**
   * A cluster for one run.
   *
   * @param main the main class that runs the roles
   * @param temporary where temporary files go
   */
  DemoCluster(DemoScreen screen, String main, Path temporary) {
    this.screen = screen;
    this.main = main;
    this.temporary = temporary;
  }

  /**
   * The nodes of a demo that kills at most the first replayer. The others start faster in the
   * demo's JVM.
   */
  static ProcessesConfig withReplayers(ProcessesConfig usual, int servers, int replayers) {
    return usual.withNodes(1, servers, 1).withReplayers(replayers).withEmbeddedExcept("replayer-1");
  }

  /** What a demo shows. */
  interface Steps<E extends Exception> {
    /**
     * Shows it.
     *
     * @param folder for files of the demo
     * @throws CheckFailed where something is not so
     */
    void run(ClusterProcesses cluster, Path folder) throws E, IOException, InterruptedException;
  }

  /** Runs the steps, then prints what they have measured and checked. */
  <E extends Exception> void run(UnaryOperator<ProcessesConfig> nodes, Steps<E> steps)
      throws E, IOException, InterruptedException {
    try (ThrowAwayFolder folder = ThrowAwayFolder.create(temporary, "byssus-demo-");
        ClusterProcesses cluster = create(nodes, folder.path());
        ExitCleanUp untilDone = new ExitCleanUp(cluster, folder)) {
      long begin = System.nanoTime();
      try {
        steps.run(cluster, folder.path());
      } catch (RuntimeException | IOException e) {
        screen.print(cluster.logTails(LOG_LINES));
        screen.print("--- the nodes in this process");
        screen.print(LogTail.read(folder.path().resolve(OWN_LOG), LOG_LINES));
        throw e;
      }
      screen.print("");
      screen.summary().forEach(screen::print);
      screen.print("");
      screen.print("All checks passed in " + DemoScreen.seconds(System.nanoTime() - begin) + ".");
    }
  }

  private ClusterProcesses create(UnaryOperator<ProcessesConfig> nodes, Path folder)
      throws IOException {
    // Takes effect only before the first logger is created.
    Logging.toFile(folder.resolve(OWN_LOG));
    return new ClusterProcesses(nodes.apply(ProcessesConfig.usual(folder, main)));
  }
}
