package io.byssus.cli.access;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.DurationConverter;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.client.AccessClient;
import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.access.CreatedToken;
import io.byssus.client.access.PolicyChange;
import io.byssus.client.access.Role;
import io.byssus.runtime.config.DurationText;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus token create}: generates an API token. */
@Command(
    name = "create",
    description = {
      "Creates an API token and prints it.",
      "The cluster stores only a hash, so the token cannot be shown again. Standard output contains"
          + " only the token. Earlier tokens of the same name stay valid until they expire or are"
          + " revoked.",
      "Permissions given as options replace those of the role token-NAME, and apply to all tokens"
          + " named NAME."
    },
    footer = {
      "",
      "Example:",
      "  (umask 077; byssus token create shop-app --write namespace/cart > shop-app.token)"
    })
final class TokenCreateCommand extends ClientCommand {

  @Mixin private Output output;
  @Mixin private GrantOptions grants;

  @Parameters(index = "0", paramLabel = "NAME", description = "Roles list the token as token:NAME.")
  private String name;

  @Option(
      names = "--lifetime",
      paramLabel = "TIME",
      defaultValue = "90d",
      converter = DurationConverter.class,
      description = "How long the token is valid: 1s to 3650d. Default: ${DEFAULT-VALUE}.")
  private Duration lifetime;

  @Override
  protected int run(ByssusClient client) throws IOException {
    Optional<Role> role = grants.role(client.access(), name);
    CreatedToken token = client.access().createToken(name, lifetime);
    PolicyChange change = token.change();
    // Only now, so that a refused token leaves the permissions of earlier tokens unchanged.
    if (role.isPresent()) {
      change = applyOrRevoke(client.access(), role.get(), token);
      streams.err().println("role " + role.get().name() + " has the token's permissions");
    }
    ObjectNode json =
        AccessText.object().put("name", name).put("id", token.id()).put("token", token.text());
    AccessText.printChange(streams, output, change, json, List.of(token.text()));
    if (streams.out().checkError()) {
      throw new IOException(
          "the token could not be written; remove it with 'byssus token revoke %s --id %s'"
              .formatted(name, token.id()));
    }
    if (!output.json()) {
      streams
          .err()
          .printf(
              "token:%s is created with the id %s, valid for %s; it cannot be shown again%n",
              name, token.id(), DurationText.write(lifetime));
    }
    return ExitCodes.OK;
  }

  /** A token whose role fails is never printed, so it must not remain in the policy. */
  private PolicyChange applyOrRevoke(AccessClient access, Role role, CreatedToken token) {
    try {
      return access.applyRoles(role);
    } catch (ByssusClientException failure) {
      try {
        access.revokeToken(name, token.id());
      } catch (ByssusClientException e) {
        failure.addSuppressed(e);
        streams
            .err()
            .printf(
                "warning: an unused token may remain; remove it with 'byssus token revoke %s --id"
                    + " %s'%n",
                name, token.id());
      }
      throw failure;
    }
  }
}
