package io.byssus.controlplane.node;

import io.byssus.controlplane.config.ControlPlaneConfig;
import io.byssus.controlplane.raft.DiskRecovery;
import io.byssus.runtime.config.ConfigFile;
import io.byssus.runtime.node.NodeProcess;
import io.byssus.runtime.node.NodeRuntime;
import java.util.function.UnaryOperator;

/** Runs a member of the control plane as a process of its own. */
public final class ControlPlaneMain {
  private ControlPlaneMain() {}

  /** Returns the exit code of {@link NodeProcess#run}. */
  public static int run(ConfigFile file, boolean exitWithStdin) {
    return NodeProcess.run(
        "control-plane", exitWithStdin, () -> assembly(file.read(ControlPlaneConfig::read)));
  }

  /** Starts the instances of a member inside this JVM; see {@link NodeProcess#embed}. */
  public static NodeProcess.Starter starter(ControlPlaneConfig config) {
    NodeRuntime.Assembly assembly = assembly(config);
    return () -> new NodeRuntime().start(assembly);
  }

  private static NodeRuntime.Assembly assembly(ControlPlaneConfig config) {
    DiskRecovery recovery = new DiskRecovery();
    return node ->
        new ControlPlaneNode(config, node)
            .startParts(recovery, node::restart, UnaryOperator.identity());
  }
}
