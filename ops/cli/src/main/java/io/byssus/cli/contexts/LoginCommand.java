package io.byssus.cli.contexts;

import io.byssus.cli.core.Connection;
import io.byssus.cli.core.ContextFile;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Subcommand;
import io.byssus.client.ByssusClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code byssus login}: checks credentials, and saves them as the current context. */
@Command(
    name = "login",
    description = {
      "Checks your credentials with a cluster, and makes that cluster the default.",
      "The addresses and the credential file names are saved as the current context."
    },
    footer = {
      "",
      "Example:",
      "  byssus login prod --endpoint db.example.org:7400 --tls trust --token-file app.token"
    })
public final class LoginCommand extends Subcommand {
  @Mixin private Connection connection;

  @Parameters(
      paramLabel = "NAME",
      arity = "0..1",
      defaultValue = "default",
      description = "The context's name. Default: ${DEFAULT-VALUE}")
  private String name;

  @Override
  public Integer call() {
    if (name.contains(":")) {
      throw usage("NAME is the name of a context; write the address as --endpoint " + name);
    }
    try (ByssusClient client = connection.open()) {
      String principal = client.access().whoAmI().principal();
      ContextFile file = ContextFile.ofUser();
      file.put(name, connection.select());
      file.use(name);
      streams.out().println("logged in as " + principal + "; the current context is " + name);
    }
    return ExitCodes.OK;
  }
}
