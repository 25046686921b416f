package io.byssus.cli.namespaces;

import io.byssus.cli.core.Streams;
import io.byssus.cli.text.Table;
import io.byssus.client.ByssusClient;
import io.byssus.client.NamespaceNotFoundException;
import io.byssus.client.admin.NamespaceDescription;
import io.byssus.client.admin.NamespaceState;
import io.byssus.model.ByssusException;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code byssus namespaces}: the cluster's namespaces. */
@Command(
    name = "namespaces",
    description = {"Creates, changes, deletes, lists and describes namespaces (key-value tables)."},
    footer = {
      "",
      "Examples:",
      "  byssus namespaces create places",
      "  byssus namespaces update places --max-versions 5",
      "  byssus namespaces list --json"
    },
    subcommands = {
      NamespacesCreateCommand.class,
      NamespacesUpdateCommand.class,
      NamespacesDeleteCommand.class,
      NamespacesUndeleteCommand.class,
      NamespacesPurgeCommand.class,
      NamespacesRollbackCommand.class,
      NamespacesQuotaCommand.class,
      NamespacesListCommand.class,
      NamespacesDescribeCommand.class
    })
public final class NamespacesCommand {
  private NamespacesCommand() {}

  /** Namespaces for people. */
  static Table table(List<NamespaceDescription> namespaces) {
    boolean served = namespaces.stream().anyMatch(namespace -> namespace.servedAs().isPresent());
    Table table =
        new Table(
            "NAME",
            ">ID",
            "STATE",
            "CONFLICT RULE",
            ">RULES VERSION",
            "CREATED",
            served ? "SERVED AS" : "");
    for (NamespaceDescription namespace : namespaces) {
      table.row(
          namespace.name(),
          namespace.id(),
          namespace.state().name(),
          namespace.conflictRule().name(),
          namespace.rulesVersion(),
          namespace.created(),
          namespace.servedAs().orElse(""));
    }
    return table;
  }

  /** That there is no namespace of a name, for somebody who wants to write to it. */
  public static ByssusException missing(String name, NamespaceNotFoundException cause) {
    return new ByssusException(
        cause.code(),
        "there is no namespace " + name + "; create it with: byssus namespaces create " + name,
        cause);
  }

  /**
   * Names others that were deleted under a namespace's name: somebody may believe that one of them
   * has just come back.
   */
  static void noteDeleted(Streams streams, ByssusClient client, String name) {
    for (NamespaceDescription other : client.admin().listNamespaces(true)) {
      if (other.state() == NamespaceState.DELETED && other.name().equals(name)) {
        streams
            .err()
            .println(
                "note: a deleted namespace "
                    + name
                    + ", id "
                    + other.id()
                    + ", keeps its records until "
                    + other.undeleteUntil().orElseThrow()
                    + "; to restore it in place of the current namespace, run 'byssus"
                    + " namespaces delete "
                    + name
                    + "' and then 'byssus namespaces undelete "
                    + name
                    + " --id "
                    + other.id()
                    + "'");
      }
    }
  }
}
