package io.byssus.cli.views;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.core.PlaceOptions;
import io.byssus.client.ByssusClient;
import io.byssus.client.ChangeSubscription;
import io.byssus.client.changes.ChangeKind;
import io.byssus.client.changes.DatabaseChange;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code byssus views watch}: prints documents as they change. */
@Command(
    name = "watch",
    description = {
      "Prints documents as they change, until Ctrl-C.",
      "With --json: one line per document, and periodically a line {\"cursor\":"
          + " \"…\"}; pass that cursor to --from to resume."
    },
    footer = {
      "",
      "Examples:",
      "  byssus views watch films",
      "  byssus views watch films --from beginning --prefix 17"
    })
final class ViewsWatchCommand extends ClientCommand {

  @Mixin private Output output;
  @Mixin private PlaceOptions place;

  @Parameters(index = "0", paramLabel = "VIEW", description = "The name of the View.")
  private String view;

  @Override
  protected int run(ByssusClient client) {
    try (ChangeSubscription documents = client.views().watch(view, place.options())) {
      place.follow(documents, streams, output, this::print);
    }
    return ExitCodes.OK;
  }

  /** Returns whether it printed a line. */
  private boolean print(DatabaseChange change) {
    if (change.key().isEmpty()) {
      return false;
    }
    boolean deleted = change.kind() == ChangeKind.DELETED;
    if (output.json()) {
      ObjectNode object = JsonNodeFactory.instance.objectNode();
      object.putRawValue("key", new RawValue(change.key()));
      object.putRawValue("document", new RawValue(deleted ? "null" : change.after()));
      Output.print(streams, object.put("at", change.committed().toString()));
    } else {
      streams
          .out()
          .println(
              change.committed()
                  + " "
                  + change.key()
                  + " "
                  + (deleted ? "deleted" : change.after()));
    }
    return true;
  }
}
