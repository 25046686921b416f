package io.byssus.cli.views;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.kv.AfterOption;
import io.byssus.cli.kv.KeyText;
import io.byssus.cli.kv.ReadLevel;
import io.byssus.cli.kv.RecordJson;
import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.Key;
import io.byssus.client.MultiGetResult.KeyResult;
import io.byssus.client.ReadOptions;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code byssus views get}: reads documents. */
@Command(
    name = "get",
    description = {
      "Reads documents and prints each on a line of its own.",
      "Exit code 3 if any document does not exist; the others are still printed."
    },
    footer = {
      "",
      "Examples:",
      "  byssus views get films 17",
      "  byssus views get films 17 --after now",
      "  byssus views get films 17 18 | jq ."
    })
final class ViewsGetCommand extends ClientCommand {

  @Mixin private ReadLevel level;
  @Mixin private AfterOption after;
  @Mixin private Output output;

  @Parameters(index = "0", paramLabel = "VIEW", description = "The name of the View.")
  private String view;

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "KEY",
      converter = KeyText.class,
      description = "The documents' keys: the primary keys of their rows in the view's root table.")
  private List<Key> keys;

  @Override
  protected int run(ByssusClient client) {
    int code = ExitCodes.OK;
    ReadOptions reads = level.applied(ReadOptions.defaults());
    var found =
        after.read(client, view, reads, options -> client.namespace(view).multiGet(keys, options));
    for (KeyResult result : found.results()) {
      Optional<ByssusClientException> failure = result.failure();
      if (failure.isPresent()) {
        throw failure.get();
      }
      if (output.json()) {
        Output.print(
            streams,
            result
                .record()
                .map(RecordJson::record)
                .orElseGet(() -> after.marked(RecordJson.absent(result.key()))));
      } else if (result.record().isPresent()) {
        streams.out().println(result.record().get().valueUtf8());
      } else {
        streams.report("no document " + KeyText.show(result.key()) + " in " + view);
      }
      code = result.record().isEmpty() ? ExitCodes.NOT_FOUND : code;
    }
    return code;
  }
}
