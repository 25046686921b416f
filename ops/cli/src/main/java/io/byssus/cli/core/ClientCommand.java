package io.byssus.cli.core;

import io.byssus.client.ByssusClient;
import picocli.CommandLine.Mixin;

/**
 * A command that calls the cluster. This class declares the connection options, and opens and
 * closes the client.
 *
 * <p>picocli lists the options of a superclass first. A command that lists other options first, or
 * that manages the client's lifetime itself, extends {@link Subcommand} and declares its own {@link
 * Connection}.
 */
public abstract class ClientCommand extends Subcommand {
  @Mixin private Connection connection;

  @Override
  public Integer call() throws Exception {
    prepare();
    try (ByssusClient client = writesRecords() ? connection.openToWrite() : connection.open()) {
      return run(client);
    }
  }

  /**
   * Validates the arguments and reads local input. It runs before the command connects, so that a
   * usage error is reported even if the cluster is unreachable.
   */
  protected void prepare() throws Exception {}

  /** Whether an unreachable cluster is reported as a write that was not applied. */
  protected boolean writesRecords() {
    return false;
  }

  /** Runs the command and returns its exit code. The client is closed afterwards. */
  protected abstract int run(ByssusClient client) throws Exception;
}
