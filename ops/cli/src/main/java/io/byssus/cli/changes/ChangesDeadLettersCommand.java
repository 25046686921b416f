package io.byssus.cli.changes;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.text.Table;
import io.byssus.client.ByssusClient;
import io.byssus.client.changes.DeadLetter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus changes dead-letters}: what a sink could not carry. */
@Command(
    name = "dead-letters",
    description = {
      "Lists the changes that a sink could not write to its target, oldest first,"
          + " with the reason.",
      "With --replay, the affected rows are read again from the database and written in"
          + " their current state. This clears the list; rows that fail again are listed"
          + " with the new reason."
    },
    footer = {
      "",
      "Examples:",
      "  byssus changes dead-letters shop",
      "  byssus changes dead-letters shop --replay"
    })
final class ChangesDeadLettersCommand extends ClientCommand {

  @Mixin private Output output;

  @Option(
      names = "--replay",
      description =
          "Read the listed rows from the database again and write them to the sink's target.")
  private boolean replay;

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "100",
      description = "The maximum number to list. Default: ${DEFAULT-VALUE}")
  private int limit;

  @Parameters(index = "0", paramLabel = "NAME", description = "The name of the Sink.")
  private String sink;

  @Override
  protected int run(ByssusClient client) {
    if (replay) {
      replay(client);
    } else {
      list(client.sink(sink).deadLetters(limit));
    }
    return ExitCodes.OK;
  }

  private void list(List<DeadLetter> letters) {
    Table table = new Table("FOUND", "TABLE", "KEY", "REASON");
    letters.forEach(
        letter -> table.row(letter.found(), letter.table(), letter.key(), letter.reason()));
    output.print(streams, letters, ChangesDeadLettersCommand::json, table, "no dead letters");
  }

  private void replay(ByssusClient client) {
    long letters = client.sink(sink).replayDeadLetters();
    if (output.json()) {
      Output.print(streams, JsonNodeFactory.instance.objectNode().put("replayed", letters));
    } else if (letters == 0) {
      streams.err().println("no dead letters");
    } else {
      streams
          .out()
          .println(
              letters
                  + " dead letter(s) replayed: their rows are being read again; rows"
                  + " that fail again will be listed here");
    }
  }

  private static ObjectNode json(DeadLetter letter) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("found", letter.found().toString())
        .put("table", letter.table())
        .put("key", letter.key())
        .put("reason", letter.reason())
        .put("partition", letter.partition())
        .put("offset", letter.offset());
  }
}
