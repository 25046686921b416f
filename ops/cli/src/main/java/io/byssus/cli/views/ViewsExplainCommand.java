package io.byssus.cli.views;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.Output;
import io.byssus.cli.kv.KeyText;
import io.byssus.cli.operations.OperationsWatchCommand;
import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code byssus views explain}: shows which rows make a document. */
@Command(
    name = "explain",
    description = "Shows the source rows of a document, and the document built from them.",
    footer = {"", "Example:", "  byssus views explain films 17"})
final class ViewsExplainCommand extends ClientCommand {

  @Mixin private Output output;

  @Parameters(index = "0", paramLabel = "VIEW", description = "The name of the View.")
  private String view;

  @Parameters(
      index = "1",
      paramLabel = "KEY",
      converter = KeyText.class,
      description = "The document's key: the primary key of its row in the view's root table.")
  private Key key;

  @Override
  protected int run(ByssusClient client) {
    Map<String, String> arguments =
        Map.of("partition_key", key.partitionKeyUtf8(), "sort_key", key.sortKeyUtf8());
    long id = client.operations().start("explain", "View", view, arguments).id();
    return OperationsWatchCommand.await(client, id, streams, output);
  }
}
