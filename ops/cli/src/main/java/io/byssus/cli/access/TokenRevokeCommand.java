package io.byssus.cli.access;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.Output;
import io.byssus.client.ByssusClient;
import io.byssus.client.access.PolicyChange;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus token revoke}: revokes API tokens. */
@Command(
    name = "revoke",
    description = {
      "Revokes all API tokens named NAME, or one with --id.",
      "They stop working within seconds, even on open streams. Roles keep the member token:NAME,"
          + " so a new token of that name has the same permissions."
    })
final class TokenRevokeCommand extends ClientCommand {

  @Mixin private Output output;

  @Parameters(index = "0", paramLabel = "NAME", description = "The token's name.")
  private String name;

  @Option(
      names = "--id",
      paramLabel = "ID",
      description = "Revoke only the token with this id, as listed by 'byssus token list'.")
  private String id;

  @Override
  protected int run(ByssusClient client) {
    ObjectNode json = AccessText.object().put("name", name).put("revoked", true);
    if (id == null) {
      PolicyChange change = client.access().revokeToken(name);
      return AccessText.printChange(
          streams, output, change, json, List.of("token " + name + " is revoked"));
    }
    return AccessText.printChange(
        streams,
        output,
        client.access().revokeToken(name, id),
        json.put("id", id),
        List.of("token " + name + " with the id " + id + " is revoked"));
  }
}
