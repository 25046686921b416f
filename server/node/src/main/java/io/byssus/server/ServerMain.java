package io.byssus.server;

import io.byssus.runtime.config.ConfigReader;
import io.byssus.runtime.node.NodeProcess;
import io.byssus.runtime.node.NodeRuntime;
import java.io.IOException;
import java.nio.file.Path;

/** Runs a server. */
public final class ServerMain {
  private ServerMain() {}

  /** Runs it as a process of its own, and returns the exit code of {@link NodeProcess#run}. */
  public static int run(Path file, boolean exitWithStdin) {
    return NodeProcess.run(
        "server",
        exitWithStdin,
        () -> new ServerAssembly(ConfigReader.read(file, ServerConfig::read)));
  }

  /** Starts it inside this JVM: see {@link NodeRuntime#start}. */
  public static NodeRuntime start(ServerConfig config) throws IOException {
    return new NodeRuntime().start(new ServerAssembly(config));
  }
}
