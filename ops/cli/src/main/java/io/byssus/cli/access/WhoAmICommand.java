package io.byssus.cli.access;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.client.ByssusClient;
import io.byssus.client.access.CallerDescription;
import io.byssus.client.access.Role;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code byssus whoami}: the caller's identity and permissions. */
@Command(
    name = "whoami",
    description = "Shows the identity and permissions that the cluster grants to your credentials.")
public final class WhoAmICommand extends ClientCommand {

  @Mixin private Output output;

  @Override
  protected int run(ByssusClient client) {
    CallerDescription caller = client.access().whoAmI();
    if (output.json()) {
      Output.print(streams, json(caller));
    } else {
      print(caller);
    }
    return ExitCodes.OK;
  }

  private void print(CallerDescription caller) {
    line(
        "principal",
        caller.principal() + (caller.admin() ? " (admin certificate: every permission)" : ""));
    if (!caller.groups().isEmpty()) {
      line("groups", String.join(", ", caller.groups()));
    }
    caller.expires().ifPresent(time -> line("expires", AccessText.time(time)));
    boolean enforced = caller.mode().equals("enforce");
    line("security", caller.mode() + (enforced ? "" : " (permissions are not enforced)"));
    for (Role role : caller.roles()) {
      line("role", role.name());
      AccessText.permissions(role).forEach(each -> streams.out().println("  " + each));
    }
    if (enforced && caller.roles().isEmpty() && !caller.admin()) {
      line("role", "none; an administrator can grant one with 'byssus access apply'");
    }
  }

  private void line(String label, String value) {
    streams.out().printf("%-10s %s%n", label + ":", value);
  }

  private static ObjectNode json(CallerDescription caller) {
    ObjectNode json =
        AccessText.object()
            .put("principal", caller.principal())
            .put("admin", caller.admin())
            .put("mode", caller.mode());
    caller.expires().ifPresent(time -> json.put("expires", time.toString()));
    caller.groups().forEach(json.putArray("groups")::add);
    ArrayNode roles = json.putArray("roles");
    caller.roles().forEach(role -> roles.add(AccessText.json(role).remove(List.of("members"))));
    return json;
  }
}
