package io.byssus.controlplane.node;

import io.byssus.controlplane.config.ControlPlaneConfig;
import io.byssus.runtime.config.ConfigFile;
import io.byssus.runtime.node.NodeProcess;
import java.util.function.UnaryOperator;

/** Runs a member of the control plane as a process of its own. */
public final class ControlPlaneMain {
  /** The exit code of a process whose vote could not be stored. */
  static final int VOTE_NOT_STORED = 70;

  private ControlPlaneMain() {}

  /**
   * Returns the exit code of {@link NodeProcess#run}. A process whose vote could not be stored ends
   * at once with 70.
   */
  public static int run(ConfigFile file, boolean exitWithStdin) {
    Runnable halt = () -> Runtime.getRuntime().halt(VOTE_NOT_STORED);
    return NodeProcess.run(
        "control-plane",
        exitWithStdin,
        () -> {
          ControlPlaneConfig config = file.read(ControlPlaneConfig::read);
          return node ->
              new ControlPlaneNode(config, node).startParts(halt, UnaryOperator.identity());
        });
  }
}
