package io.byssus.cli.changes;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.core.Connection;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.core.Streams;
import io.byssus.cli.text.Table;
import io.byssus.client.ByssusClient;
import io.byssus.client.changes.DeadLetter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus changes dead-letters}: what a sink could not carry. */
@Command(
    name = "dead-letters",
    description = {
      "Lists the changes that a sink could not carry to where it writes, the oldest first, and"
          + " why.",
      "With --replay, their rows are read anew from the database and carried as they are now. The "
          + "list is empty then, but for rows that fail again, which come back with their new "
          + "reason."
    },
    footer = {
      "",
      "Examples:",
      "  byssus changes dead-letters shop",
      "  byssus changes dead-letters shop --replay"
    })
final class ChangesDeadLettersCommand implements Callable<Integer> {
  private final Streams streams;

  @Mixin private Connection connection;
  @Mixin private Output output;

  @Option(names = "--replay", description = "Have their rows carried again.")
  private boolean replay;

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "100",
      description = "List so many at the most. Default: ${DEFAULT-VALUE}")
  private int limit;

  @Parameters(index = "0", paramLabel = "NAME", description = "The name of the Sink.")
  private String sink;

  ChangesDeadLettersCommand(Streams streams) {
    this.streams = streams;
  }

  @Override
  public Integer call() {
    try (ByssusClient client = connection.open()) {
      if (replay) {
        replay(client);
      } else {
        list(client.sink(sink).deadLetters(limit));
      }
    }
    return ExitCodes.OK;
  }

  private void list(List<DeadLetter> letters) {
    Table table = new Table("FOUND", "TABLE", "KEY", "REASON");
    letters.forEach(
        letter -> table.row(letter.found(), letter.table(), letter.key(), letter.reason()));
    output.print(
        streams, letters, ChangesDeadLettersCommand::json, table, "there is no dead letter");
  }

  private void replay(ByssusClient client) {
    long letters = client.sink(sink).replayDeadLetters();
    if (output.json()) {
      Output.print(streams, JsonNodeFactory.instance.objectNode().put("replayed", letters));
    } else if (letters == 0) {
      streams.err().println("there is no dead letter");
    } else {
      streams
          .out()
          .println(
              letters
                  + " replayed: their rows are being read from the database; what fails again will"
                  + " be listed here");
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
