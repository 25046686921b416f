package io.byssus.cli.changes;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.text.Table;
import io.byssus.client.ByssusClient;
import io.byssus.client.changes.DeadLetter;
import io.byssus.client.changes.DeadLetterContent;
import io.byssus.definitions.DefinitionName;
import io.byssus.tables.TableInput;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus dead-letters}: what a sink could not carry. */
@Command(
    name = "dead-letters",
    description = {
      "Lists, prints and replays the inputs that a definition could not process.",
      "With --replay, a sink writes the current state of the listed rows. Any other definition is"
          + " rebuilt with its dependent definitions, and keeps serving reads. Inputs that fail"
          + " again are listed again."
    },
    footer = {
      "",
      "Examples:",
      "  byssus dead-letters Signal/clicks",
      "  byssus dead-letters Signal/clicks 17",
      "  byssus dead-letters Sink/mirror --replay"
    })
public final class ChangesDeadLettersCommand extends ClientCommand {

  @Mixin private Output output;

  @Option(names = "--replay", description = "Process all dead letters again.")
  private boolean replay;

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "100",
      description = "The maximum number to list. Default: ${DEFAULT-VALUE}")
  private int limit;

  @Parameters(
      index = "0",
      paramLabel = "NAME",
      description = "KIND/NAME, the name of a Sink, or cluster/log for the log's invalid records.")
  private String definition;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "ID",
      description = "Print this dead letter's value. Its reason and headers go to standard error.")
  private Long id;

  @Override
  protected int run(ByssusClient client) {
    // A replay requires a sink's bare name. Names that still have a kind are rebuilt instead.
    String name = definition.replaceFirst("(?i)^sink/", "");
    if (replay && id != null) {
      throw usage("--replay applies to all dead letters; omit the ID");
    }
    if (id != null) {
      open(client.deadLetters(name).open(id));
    } else if (!replay) {
      list(client.deadLetters(name).list(limit));
    } else if (name.contains("/")) {
      rebuild(client);
    } else {
      replay(client, name);
    }
    return ExitCodes.OK;
  }

  private void open(DeadLetterContent content) {
    if (output.json()) {
      ObjectNode json =
          json(content.letter())
              .put("value_base64", content.value())
              .put("value_bytes", content.valueBytes());
      content.headers().forEach(json.putArray("headers")::add);
      Output.print(streams, json);
      return;
    }
    Table headers = new Table("HEADERS");
    content.headers().forEach(header -> headers.row(printable(header)));
    headers.lines().forEach(streams.err()::println);
    if (content.valueBytes() > content.value().length) {
      streams
          .err()
          .printf("showing %d of %d bytes%n", content.value().length, content.valueBytes());
    }
    streams.out().println(printable(new String(content.value(), StandardCharsets.UTF_8)));
  }

  private void rebuild(ByssusClient client) {
    if (definition.equalsIgnoreCase("cluster/log")) {
      throw usage(
          "the log's dead letters are not valid writes, so they cannot be replayed; open them, and"
              + " write their data with a client");
    }
    var json = JsonNodeFactory.instance.objectNode();
    if (client.deadLetters(definition).list(1).isEmpty()) {
      output.print(streams, json.put("replayed", 0), "no dead letters");
      return;
    }
    DefinitionName name = TableInput.parse(definition);
    int generation =
        client.definitions().rebuild(name.kind(), name.name()).current().orElseThrow().number();
    output.print(
        streams,
        json.put("generation", generation),
        "generation %d of %s is reading all inputs again; 'byssus describe %s' shows the progress"
            .formatted(generation, name, name));
  }

  private void list(List<DeadLetter> letters) {
    Table table = new Table("FOUND", "TABLE", "KEY", "REASON", "ID");
    letters.forEach(
        letter ->
            table.row(
                letter.found(),
                letter.table(),
                printable(letter.key()),
                printable(letter.reason()),
                letter.id()));
    output.print(streams, letters, ChangesDeadLettersCommand::json, table, "no dead letters");
    if (letters.size() == limit) {
      streams.err().println("stopped at " + limit + "; raise --limit to list more");
    }
  }

  private void replay(ByssusClient client, String sink) {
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

  /** Escapes control characters, which a terminal would execute. */
  private static String printable(String text) {
    return Pattern.compile("\\p{Cc}")
        .matcher(text)
        .replaceAll(found -> "\\\\x%02x".formatted((int) found.group().charAt(0)));
  }

  private static ObjectNode json(DeadLetter letter) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("found", letter.found().toString())
        .put("table", letter.table())
        .put("key", letter.key())
        .put("reason", letter.reason())
        .put("partition", letter.partition())
        .put("offset", letter.offset())
        .put("id", letter.id());
  }
}
