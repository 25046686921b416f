package io.byssus.dispatcher;

import io.byssus.model.ByssusException;
import io.byssus.runtime.ExitWithStdin;
import io.byssus.runtime.NodeLives;
import io.byssus.runtime.ProcessLifecycle;
import io.byssus.runtime.Readiness;
import io.byssus.runtime.config.ConfigException;
import java.io.IOException;
import java.nio.file.Path;

/** A dispatcher as a process of its own. */
public final class DispatcherMain {
  private static final int FAILED = 1;
  private static final int BAD_CONFIG = 2;

  private DispatcherMain() {}

  /**
   * Runs a dispatcher until the process is told to stop.
   *
   * @param file its configuration
   * @param exitWithStdin whether the process ends when its standard input does
   * @return the exit code: 0 after an orderly stop, 1 where it could not start, 2 where the
   *     configuration is wrong
   */
  public static int run(Path file, boolean exitWithStdin) {
    DispatcherConfig config;
    try {
      config = DispatcherConfig.read(file);
    } catch (ConfigException e) {
      System.err.println(e.getMessage());
      return BAD_CONFIG;
    }
    ProcessLifecycle process = new ProcessLifecycle(new Readiness());
    process.stopOnSignals();
    if (exitWithStdin) {
      ExitWithStdin.watch(process);
    }
    try {
      NodeLives.run(
          process, (readiness, life) -> new DispatcherAssembly(config, readiness, life).start());
    } catch (IOException | ByssusException e) {
      System.err.println("byssus dispatcher: " + e.getMessage());
      return FAILED;
    }
    return 0;
  }
}
