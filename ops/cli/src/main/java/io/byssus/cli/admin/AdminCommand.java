package io.byssus.cli.admin;

import io.byssus.cli.namespaces.NamespacesCommand;
import picocli.CommandLine.Command;

/** {@code byssus admin}: administers a cluster. */
@Command(
    name = "admin",
    description = "Administers a cluster: its settings, namespaces, nodes and shards.",
    footer = {
      "",
      "Initialise a new cluster once, after its processes have started:",
      "  byssus admin init --name shop --expected-servers 6",
      "  byssus namespaces create places",
      "  byssus status",
      "",
      "Drain a server before you remove it:",
      "  byssus admin drain server-3"
    },
    subcommands = {
      AdminInitCommand.class,
      AdminStatusCommand.class,
      AdminTrafficCommand.class,
      AdminSpaceCommand.class,
      AdminCompactCommand.class,
      AdminMoveShardCommand.class,
      AdminDrainCommand.class,
      AdminRebalanceCommand.class,
      AdminRebalanceCommand.Plan.class,
      AdminReplicasCommand.class,
      AdminPoolsCommand.class,
      AdminCompareCommand.class,
      AdminCutOverCommand.class,
      AdminRebuildReplicaCommand.class,
      AdminRepairTopicsCommand.class,
      AdminRecoverLogCommand.class,
      AdminTakeOverCommand.class,
      AdminRebuildDefinitionsCommand.class,
      AdminFinishUpgradeCommand.class,
      AdminClusterCommand.class,
      NamespacesCommand.class,
      AdminMembersCommand.class,
      AdminNodesCommand.class,
      AdminShardsCommand.class
    })
public final class AdminCommand {}
