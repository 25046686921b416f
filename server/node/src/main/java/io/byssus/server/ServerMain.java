package io.byssus.server;

import io.byssus.model.ByssusException;
import io.byssus.runtime.ExitWithStdin;
import io.byssus.runtime.NodeLives;
import io.byssus.runtime.ProcessLifecycle;
import io.byssus.runtime.Readiness;
import io.byssus.runtime.config.ConfigException;
import io.byssus.runtime.config.ConfigReader;
import java.io.IOException;
import java.nio.file.Path;

/** Runs a server as a process of its own. */
public final class ServerMain {
  private ServerMain() {}

  /**
   * Runs until told to stop.
   *
   * @param exitWithStdin whether to stop when standard input ends
   * @return the exit code: 0 after an orderly stop, 1 where it could not start, 2 where the
   *     configuration is wrong
   */
  public static int run(Path config, boolean exitWithStdin) {
    ProcessLifecycle process = new ProcessLifecycle(new Readiness());
    try {
      ServerConfig settings = ConfigReader.read(config, ServerConfig::read);
      process.stopOnSignals();
      if (exitWithStdin) {
        ExitWithStdin.watch(process);
      }
      NodeLives.run(process, (readiness, life) -> ServerNode.start(settings, readiness, life));
    } catch (ConfigException e) {
      System.err.println(e.getMessage());
      return 2;
    } catch (IOException | ByssusException e) {
      System.err.println("byssus server: " + e.getMessage());
      return 1;
    }
    return 0;
  }
}
