package io.byssus.controlplane.node;

import io.byssus.runtime.config.ConfigFile;
import io.byssus.testkit.TestJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A member as a process of its own, for tests: the configuration file is the one argument. */
final class ControlPlaneProcess {
  private ControlPlaneProcess() {}

  public static void main(String[] args) {
    System.exit(ControlPlaneMain.run(new ConfigFile(Path.of(args[0]), Optional.empty()), true));
  }

  /** Starts the process; it ends with its standard input, and so with this JVM. */
  static Process start(Path config, Path output) throws IOException {
    List<String> command = TestJvm.command(128);
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(ControlPlaneProcess.class.getName(), config.toString()));
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(output.toFile())
        .start();
  }
}
