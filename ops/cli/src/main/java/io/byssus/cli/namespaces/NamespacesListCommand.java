package io.byssus.cli.namespaces;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.core.TransferProgress;
import io.byssus.cli.text.Table;
import io.byssus.client.ByssusClient;
import io.byssus.client.admin.NamespaceDescription;
import io.byssus.client.admin.NamespaceSizes;
import io.byssus.model.ByteCount;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code byssus namespaces list}. */
@Command(name = "list", description = "Lists the namespaces by name.")
final class NamespacesListCommand extends ClientCommand {

  @Mixin private Output output;

  @Option(
      names = "--deleted",
      description = "Include deleted namespaces that can still be undeleted.")
  private boolean deleted;

  @Option(
      names = "--sizes",
      description = "Show the estimated size of each active namespace instead of its settings.")
  private boolean sizes;

  @Override
  protected int run(ByssusClient client) {
    List<NamespaceDescription> namespaces =
        sizes ? client.status().namespaceSizes() : client.admin().listNamespaces(deleted);
    output.print(
        streams,
        namespaces,
        NamespaceJson::of,
        sizes ? sizeTable(namespaces) : NamespacesCommand.table(namespaces),
        "no namespaces");
    return ExitCodes.OK;
  }

  private static Table sizeTable(List<NamespaceDescription> namespaces) {
    Table table = new Table("NAME", "SERVED AS", ">RECORDS", ">ON DISK", ">SHARDS COUNTED");
    for (NamespaceDescription namespace : namespaces) {
      Optional<NamespaceSizes> size = namespace.sizes();
      table.row(
          namespace.name(),
          namespace.servedAs().orElse(""),
          size.map(each -> TransferProgress.number(each.recordsEstimate())).orElse("-"),
          size.map(each -> ByteCount.show(each.diskBytes())).orElse("-"),
          size.map(each -> each.shardsCounted() + " of " + each.shardCount()).orElse("-"));
    }
    return table;
  }
}
