package io.byssus.cli.access;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.text.Table;
import io.byssus.client.ByssusClient;
import io.byssus.client.access.AccessDescription;
import io.byssus.client.access.Role;
import io.byssus.client.access.TokenDescription;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code byssus token list}: the API tokens. */
@Command(
    name = "list",
    description = {
      "Lists the API tokens with their roles, without their secrets.",
      "An expired token stays in the list for at least 30 days."
    })
final class TokenListCommand extends ClientCommand {

  @Mixin private Output output;

  @Override
  protected int run(ByssusClient client) {
    AccessDescription access = client.access().describe();
    Instant now = Clock.systemUTC().instant();
    Table table = new Table("NAME", "ID", "CREATED", "EXPIRES", "ROLES");
    for (TokenDescription token : access.tokens()) {
      table.row(
          token.name(),
          token.id(),
          AccessText.time(token.created()),
          AccessText.time(token.expires()) + (token.expires().isAfter(now) ? "" : " (expired)"),
          String.join(", ", roles(token, access)));
    }
    output.print(streams, access.tokens(), token -> json(token, access), table, "no tokens");
    return ExitCodes.OK;
  }

  private static List<String> roles(TokenDescription token, AccessDescription access) {
    String member = "token:" + token.name();
    return access.roles().stream()
        .filter(role -> role.members().contains(member))
        .map(Role::name)
        .toList();
  }

  private static ObjectNode json(TokenDescription token, AccessDescription access) {
    ObjectNode json =
        AccessText.object()
            .put("name", token.name())
            .put("id", token.id())
            .put("created", token.created().toString())
            .put("expires", token.expires().toString());
    roles(token, access).forEach(json.putArray("roles")::add);
    return json;
  }
}
