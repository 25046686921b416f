package io.byssus.cli.namespaces;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.Confirmation;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.client.ByssusClient;
import io.byssus.client.admin.NamespaceDescription;
import io.byssus.client.space.NamespaceSpace;
import io.byssus.client.space.SpaceUsage;
import io.byssus.clustermap.Replacements;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus namespaces delete}. */
@Command(
    name = "delete",
    description = {
      "Deletes a namespace. It can be undeleted for a limited time.",
      "The namespace becomes inaccessible immediately. Its records are removed permanently after"
          + " the undelete deadline, which the output shows. Exit code 3 if the namespace does not"
          + " exist.",
      "With --now, the namespace cannot be undeleted, and its disk space is freed at once, even on"
          + " servers that have halted on a full disk."
    })
final class NamespacesDeleteCommand extends ClientCommand {

  @Mixin private Output output;

  @Parameters(paramLabel = "NAME", description = "The namespace.")
  private String name;

  @Option(names = "--now", description = "Remove the records now and permanently.")
  private boolean now;

  @Mixin private Confirmation confirmation;

  private int deleteNow(ByssusClient client) throws IOException, InterruptedException {
    int id = client.admin().describeNamespace(name).id();
    SpaceUsage usage = client.space().usage();
    List<NamespaceSpace> shown =
        usage.namespaces().stream().filter(each -> each.id() == id).toList();
    if (!confirmation.isGiven(streams, Purge.plan(shown, usage.complete()))) {
      return ExitCodes.FAILED;
    }
    if (client.admin().deleteNamespace(name).id() != id) {
      throw new ByssusException(
          ErrorCode.NAMESPACE_CHANGED,
          ("another namespace took the name '%s' meanwhile; it is deleted, but 'byssus"
                  + " namespaces undelete %1$s' restores it")
              .formatted(name));
    }
    return new Purge(client, streams, output).run(List.of(id), usage);
  }

  @Override
  protected int run(ByssusClient client) throws IOException, InterruptedException {
    if (now) {
      return deleteNow(client);
    }
    NamespaceDescription namespace = client.admin().deleteNamespace(name);
    output.print(
        streams,
        NamespaceJson.of(namespace),
        "namespace "
            + name
            + " is deleted"
            + namespace
                .undeleteUntil()
                .filter(until -> !Replacements.isGeneratedName(name))
                .map(until -> "; it can be undeleted until " + until)
                .orElse(""));
    return ExitCodes.OK;
  }
}
