package io.byssus.cli.namespaces;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.text.Table;
import io.byssus.client.ByssusClient;
import io.byssus.client.admin.NamespaceDescription;
import io.byssus.client.admin.NamespaceSettings;
import io.byssus.client.admin.NamespaceSizes;
import io.byssus.client.admin.ReadDefaults;
import io.byssus.runtime.config.DurationText;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code byssus namespaces describe}. */
@Command(
    name = "describe",
    description = {
      "Shows a namespace's settings and approximate size.",
      "In the output, 'rules version' increases whenever the settings change, and 'served as' is"
          + " the name under which clients read a namespace that a definition has built.",
      "Exit code 3 if the namespace does not exist."
    })
final class NamespacesDescribeCommand extends ClientCommand {

  @Mixin private Output output;

  @Parameters(paramLabel = "NAME", description = "The namespace.")
  private String name;

  @Override
  protected int run(ByssusClient client) {
    NamespaceDescription namespace = client.admin().describeNamespace(name);
    if (output.json()) {
      Output.print(streams, NamespaceJson.of(namespace));
    } else {
      table(namespace).lines().forEach(streams.out()::println);
    }
    return ExitCodes.OK;
  }

  private static Table table(NamespaceDescription namespace) {
    NamespaceSettings settings = namespace.settings();
    ReadDefaults reads = settings.readDefaults();
    Table table = new Table("WHAT", "VALUE");
    table.row("name", namespace.name());
    namespace.servedAs().ifPresent(name -> table.row("served as", name));
    table.row("id", namespace.id());
    table.row("state", namespace.state().name());
    table.row("conflict rule", settings.conflictRule().name());
    table.row("default ttl", told(settings.defaultTtl(), "none"));
    table.row("tombstone retention", told(settings.tombstoneRetention(), "none"));
    table.row("max versions", settings.maxVersions());
    settings.changeRetention().ifPresent(kept -> table.row("change retention", told(kept)));
    table.row(
        "read level",
        reads.level().name() + reads.maxStaleness().map(d -> " " + told(d)).orElse(""));
    table.row("eventual max age", told(reads.eventualMaxAge(), "none"));
    table.row("cache", told(reads.cache(), "none"));
    table.row("rules version", namespace.rulesVersion());
    table.row("created", namespace.created());
    namespace.deleteAt().ifPresent(time -> table.row("kept until", time));
    namespace.sizes().ifPresent(sizes -> addSizes(table, sizes));
    return table;
  }

  private static void addSizes(Table table, NamespaceSizes sizes) {
    String of =
        sizes.shardsCounted() == sizes.shardCount()
            ? ""
            : ", counted on " + sizes.shardsCounted() + " of " + sizes.shardCount() + " shards";
    table.row("records", "about " + sizes.recordsEstimate() + of);
    table.row("bytes on disk", "about " + sizes.diskBytes() + of);
  }

  private static String told(Optional<Duration> duration, String none) {
    return duration.map(NamespacesDescribeCommand::told).orElse(none);
  }

  private static String told(Duration duration) {
    return DurationText.write(duration);
  }
}
