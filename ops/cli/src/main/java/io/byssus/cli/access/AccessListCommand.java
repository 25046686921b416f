package io.byssus.cli.access;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.text.Table;
import io.byssus.client.ByssusClient;
import io.byssus.client.access.Role;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code byssus access list}: the roles. */
@Command(name = "list", description = "Lists the roles with their members and permissions.")
final class AccessListCommand extends ClientCommand {

  @Mixin private Output output;

  @Override
  protected int run(ByssusClient client) {
    List<Role> roles = client.access().describe().roles();
    Table table = new Table("ROLE", "MEMBERS", "PERMISSIONS");
    for (Role role : roles) {
      List<String> members = role.members();
      List<String> permissions = AccessText.permissions(role);
      for (int i = 0; i == 0 || i < members.size() || i < permissions.size(); i++) {
        table.row(i == 0 ? role.name() : "", cell(members, i), cell(permissions, i));
      }
    }
    output.print(streams, roles, AccessText::json, table, "no roles");
    return ExitCodes.OK;
  }

  private static String cell(List<String> column, int row) {
    return row < column.size() ? column.get(row) : "";
  }
}
