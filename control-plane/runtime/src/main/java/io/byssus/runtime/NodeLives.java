package io.byssus.runtime;

import java.io.IOException;

/**
 * Lets a node begin anew within its process: its parts are stopped in good order and started again,
 * as if the process had been.
 */
public final class NodeLives {
  private NodeLives() {}

  /** Starts the parts of a node. */
  @FunctionalInterface
  public interface Start {
    /** Returns when the parts are started; where it throws, none is left. */
    void start(Readiness readiness, ProcessLifecycle life) throws IOException;
  }

  /**
   * Runs a node until its process is told to stop. Where the node does not start, the process is
   * stopped before this throws, so that the caller chooses its exit code.
   *
   * @param process stops the node when it stops
   */
  public static void run(ProcessLifecycle process, Start node) throws IOException {
    ProcessLifecycle life;
    do {
      Readiness readiness = new Readiness();
      life = new ProcessLifecycle(readiness);
      AutoCloseable stop = life::stop;
      process.closeAtStop("node", stop);
      try {
        node.start(readiness, life);
      } catch (IOException | RuntimeException e) {
        process.stop();
        throw e;
      }
      life.awaitStopped();
    } while (life.beginsAnew());
    process.awaitStopped();
  }
}
