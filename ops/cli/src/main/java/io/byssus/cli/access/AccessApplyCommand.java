package io.byssus.cli.access;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.DefinitionFiles;
import io.byssus.cli.core.Output;
import io.byssus.client.ByssusClient;
import io.byssus.client.access.PolicyChange;
import io.byssus.client.access.Role;
import io.byssus.runtime.config.ConfigException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code byssus access apply}: creates or replaces roles. */
@Command(
    name = "apply",
    description = {
      "Creates or replaces roles from YAML files.",
      "If any role is invalid, none is applied. Roles that the files do not contain are kept."
    },
    footer = {
      "",
      "Example of a role:",
      "  apiVersion: byssus/v1",
      "  kind: Role",
      "  metadata: {name: shop}",
      "  spec:",
      "    members: [token:shop-app, group:shop]",
      "    read: [ChangeSource/shop, topic/clicks]",
      "    write: [namespace/cart-*]"
    })
final class AccessApplyCommand extends ClientCommand {

  @Mixin private Output output;

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      required = true,
      description =
          "A file with roles, a directory of such files (*.yaml, *.yml, *.json), or - for standard"
              + " input. May be repeated.")
  private List<String> named;

  private List<Role> roles;

  @Override
  protected void prepare() throws IOException {
    DefinitionFiles files = new DefinitionFiles(named);
    try {
      roles = RoleFiles.read(files.read(streams.in()));
    } catch (ConfigException e) {
      throw files.refusal(e.problems());
    }
  }

  @Override
  protected int run(ByssusClient client) throws IOException {
    List<Role> before = client.access().describe().roles();
    PolicyChange change = client.access().applyRoles(roles);
    ObjectNode json = AccessText.object();
    ArrayNode applied = json.putArray("roles");
    List<String> lines = new ArrayList<>();
    for (Role role : roles) {
      applied.addObject().put("name", role.name()).put("change", outcome(role, before));
      lines.add("role " + role.name() + " is " + outcome(role, before));
    }
    return AccessText.printChange(streams, output, change, json, lines);
  }

  private static String outcome(Role role, List<Role> before) {
    if (before.contains(role)) {
      return "unchanged";
    }
    return before.stream().anyMatch(old -> old.name().equals(role.name())) ? "changed" : "created";
  }
}
