package io.byssus.cli.contexts;

import io.byssus.cli.core.ClusterContext;
import io.byssus.cli.core.ContextFile;
import io.byssus.cli.core.EndpointText;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Subcommand;
import io.byssus.runtime.config.HostPort;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus context add}. */
@Command(
    name = "add",
    description = {
      "Adds or replaces a context.",
      "It becomes the current context if there is none. Credential files are referenced, not"
          + " copied."
    })
final class ContextAddCommand extends Subcommand {

  @Parameters(paramLabel = "NAME", description = "The context's name.")
  private String name;

  @Option(
      names = "--endpoint",
      paramLabel = "HOST:PORT",
      split = ",",
      required = true,
      converter = EndpointText.class,
      description = "Comma-separated dispatcher addresses.")
  private List<HostPort> endpoints;

  @Option(
      names = "--tls",
      paramLabel = "DIR",
      description =
          "The directory with ca.crt, and optionally tls.crt and tls.key; or 'system' for the"
              + " system's authorities. Default: plaintext")
  private String tls;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description = "The file that contains the token. Requires --tls.")
  private Path tokenFile;

  @Override
  public Integer call() {
    ClusterContext context =
        new ClusterContext(endpoints, Optional.ofNullable(tls), Optional.ofNullable(tokenFile));
    // Fails now, and not in a later command, if a file is unusable.
    context.client();
    ContextFile file = ContextFile.ofUser();
    file.put(name, context);
    streams
        .out()
        .println(
            file.read().current().equals(Optional.of(name))
                ? "saved context " + name + ", which is the current context"
                : "saved context " + name + "; select it with 'byssus context use " + name + "'");
    return ExitCodes.OK;
  }
}
