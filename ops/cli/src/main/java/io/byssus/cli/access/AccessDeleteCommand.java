package io.byssus.cli.access;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.Output;
import io.byssus.client.ByssusClient;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code byssus access delete}: deletes a role. */
@Command(
    name = "delete",
    description = {
      "Deletes a role.",
      "Members lose the role's permissions within seconds, even on open streams."
    })
final class AccessDeleteCommand extends ClientCommand {

  @Mixin private Output output;

  @Parameters(index = "0", paramLabel = "ROLE", description = "The role's name.")
  private String name;

  @Override
  protected int run(ByssusClient client) {
    return AccessText.printChange(
        streams,
        output,
        client.access().deleteRole(name),
        AccessText.object().put("name", name).put("deleted", true),
        List.of("role " + name + " is deleted"));
  }
}
