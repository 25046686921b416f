package io.byssus.cli.namespaces;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.Confirmation;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.client.ByssusClient;
import io.byssus.client.space.NamespaceSpace;
import io.byssus.client.space.NamespaceSpace.Use;
import io.byssus.client.space.SpaceUsage;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code byssus namespaces purge}. */
@Command(
    name = "purge",
    description = {
      "Immediately removes deleted namespaces, and tables and generations kept for rollback.",
      "You can then no longer undelete them or roll back to them.",
      "Their disk space is freed at once, even on servers that have halted on a full disk. Exit"
          + " code 3 if NAME has nothing to purge."
    },
    footer = {
      "",
      "Examples:",
      "  byssus namespaces purge",
      "  byssus namespaces purge prices --yes"
    })
final class NamespacesPurgeCommand extends ClientCommand {
  @Mixin private Output output;
  @Mixin private Confirmation confirmation;

  @Parameters(
      paramLabel = "NAME",
      arity = "0..1",
      description = "Purge only this namespace's or definition's old data. Default: everything.")
  private String name;

  @Override
  protected int run(ByssusClient client) throws IOException, InterruptedException {
    SpaceUsage usage = client.space().usage();
    List<NamespaceSpace> kept = selected(usage);
    for (NamespaceSpace each : kept) {
      each.obstacle()
          .ifPresent(why -> streams.err().println("note: " + each.name() + " is kept: " + why));
    }
    List<NamespaceSpace> purged = kept.stream().filter(NamespaceSpace::purgeable).toList();
    if (purged.isEmpty() && name != null) {
      throw new ByssusException(
          kept.isEmpty() ? ErrorCode.NAMESPACE_NOT_FOUND : ErrorCode.DEFINITION_IN_USE,
          "'%s' has no deleted namespace, previous table or kept generation that can be purged; see 'byssus admin space'"
              .formatted(name));
    }
    if (!purged.isEmpty() && !confirmation.isGiven(streams, Purge.plan(purged, usage.complete()))) {
      return ExitCodes.FAILED;
    }
    List<Integer> ids = purged.stream().map(NamespaceSpace::id).toList();
    return new Purge(client, streams, output).run(ids, usage);
  }

  /** A generation is purged as a whole, so one of its namespaces selects the others. */
  private List<NamespaceSpace> selected(SpaceUsage usage) {
    List<NamespaceSpace> kept =
        usage.namespaces().stream()
            .filter(each -> each.purgeable() || each.use() == Use.KEPT_GENERATION)
            .toList();
    Set<Integer> generations =
        kept.stream()
            .filter(each -> each.generation() != 0 && each.name().equals(name))
            .map(NamespaceSpace::generation)
            .collect(Collectors.toSet());
    return kept.stream()
        .filter(
            each ->
                name == null
                    || each.name().equals(name)
                    || each.owner().equals(name)
                    || generations.contains(each.generation()))
        .toList();
  }
}
