package io.byssus.cli.admin;

import io.byssus.cli.core.Streams;
import io.byssus.cli.namespaces.NamespacesCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code byssus admin}: administers a cluster. */
@Command(
    name = "admin",
    description = "Administers a cluster: its settings, namespaces, nodes and shards.",
    footer = {
      "",
      "Initialise a new cluster once, after its processes have started:",
      "  byssus admin init --name shop --shards 1024 --replication-factor 3 --expected-servers 6",
      "  byssus admin namespaces create places",
      "  byssus admin status",
      "",
      "Drain a server before you remove it:",
      "  byssus admin drain server-3"
    })
public final class AdminCommand {
  private AdminCommand() {}

  /** Creates the command with its subcommands. */
  public static CommandLine create(Streams streams) {
    return new CommandLine(new AdminCommand())
        .addSubcommand(new AdminInitCommand(streams))
        .addSubcommand(new AdminStatusCommand(streams))
        .addSubcommand(new AdminTrafficCommand(streams))
        .addSubcommand(new AdminMoveShardCommand(streams))
        .addSubcommand(new AdminDrainCommand(streams))
        .addSubcommand(new AdminRebalanceCommand(streams))
        .addSubcommand(new AdminRebalanceCommand.Plan(streams))
        .addSubcommand(new AdminReplicasCommand(streams))
        .addSubcommand(AdminPoolsCommand.create(streams))
        .addSubcommand(new AdminCompareCommand(streams))
        .addSubcommand(new AdminCutOverCommand(streams))
        .addSubcommand(new AdminRebuildReplicaCommand(streams))
        .addSubcommand(new AdminRepairTopicsCommand(streams))
        .addSubcommand(new AdminRecoverLogCommand(streams))
        .addSubcommand(new AdminRebuildDefinitionsCommand(streams))
        .addSubcommand(new AdminFinishUpgradeCommand(streams))
        .addSubcommand(new AdminClusterCommand(streams))
        .addSubcommand(NamespacesCommand.create(streams))
        .addSubcommand(AdminMembersCommand.create(streams))
        .addSubcommand(new AdminNodesCommand(streams))
        .addSubcommand(new AdminShardsCommand(streams));
  }
}
