package io.byssus.cli.roles;

import io.byssus.cli.core.Logging;
import io.byssus.runtime.config.ConfigFile;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Option;

/** The commands that run one role, for production. */
public final class RoleCommand implements Callable<Integer> {
  private final Role role;

  @Option(
      names = "--config",
      required = true,
      paramLabel = "FILE",
      description = "The YAML configuration file; ops/deploy has a commented sample for each role.")
  private Path config;

  @Option(
      names = "--security",
      paramLabel = "DIR",
      description =
          "Use TLS and check permissions, with this node's folder from 'byssus certs'. Overrides"
              + " the setting security.directory.")
  private Path security;

  @Option(
      names = "--exit-with-stdin",
      hidden = true,
      description =
          "Exit when standard input is closed, for example because the parent process exited.")
  private boolean exitWithStdin;

  public RoleCommand(Role role) {
    this.role = role;
  }

  /** Runs a role until the process is told to stop. */
  @FunctionalInterface
  public interface Role {
    /** The exit code. */
    int run(ConfigFile config, boolean exitWithStdin);
  }

  @Override
  public Integer call() {
    Logging.ofProcess();
    return role.run(new ConfigFile(config, Optional.ofNullable(security)), exitWithStdin);
  }
}
