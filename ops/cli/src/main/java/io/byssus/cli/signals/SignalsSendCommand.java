package io.byssus.cli.signals;

import io.byssus.cli.core.Connection;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Streams;
import io.byssus.client.ByssusClient;
import io.byssus.expressions.JsonValues;
import io.byssus.signals.events.JsonLines;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code byssus signals send}: writes events into a topic. */
@Command(
    name = "send",
    description = {
      "Writes events into a topic that a definition reads. Creates the topic where there is none.",
      "Where it fails, run it again: events with ids of their own count once."
    },
    footer = {
      "",
      "Examples:",
      "  byssus signals send requests requests.jsonl",
      "  echo '{\"user\":\"ada\",\"time\":\"2026-11-22T10:00:00Z\"}' | byssus signals send visits -"
    })
final class SignalsSendCommand implements Callable<Integer> {
  private static final int MOST_EVENTS = 1_000;
  private static final int MAX_BATCH_BYTES = 1 << 20;

  private final Streams streams;

  @Spec private CommandSpec spec;
  @Mixin private Connection connection;

  @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic.")
  private String topic;

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      description = "A file with an event on each line, as JSON; -: standard input.")
  private String file;

  SignalsSendCommand(Streams streams) {
    this.streams = streams;
  }

  @Override
  public Integer call() throws IOException {
    long sent = 0;
    try (ByssusClient client = connection.openToWrite();
        var lines =
            new JsonLines(file.equals("-") ? streams.in() : Files.newInputStream(Path.of(file)))) {
      List<String> some = new ArrayList<>();
      int bytes = 0;
      for (byte[] event = lines.next(); event != null; event = lines.next()) {
        String line = checked(event, lines.line(), sent - some.size());
        if (some.size() == MOST_EVENTS
            || (!some.isEmpty() && bytes + event.length > MAX_BATCH_BYTES)) {
          client.signals().send(topic, some);
          some.clear();
          bytes = 0;
        }
        some.add(line);
        bytes += event.length;
        sent++;
      }
      if (!some.isEmpty()) {
        client.signals().send(topic, some);
      }
    }
    streams.out().println(sent + (sent == 1 ? " event is stored" : " events are stored"));
    return ExitCodes.OK;
  }

  /** The dispatcher checks events too, but cannot name their lines. */
  private String checked(byte[] event, long line, long stored) {
    String problem;
    try {
      String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(event)).toString();
      JsonValues.readObject(event);
      return text;
    } catch (CharacterCodingException e) {
      problem = "it is not UTF-8; convert the file";
    } catch (IllegalArgumentException e) {
      problem = e.getMessage();
    }
    throw new ParameterException(
        spec.commandLine(),
        "line %d cannot be read: %s (%d events before it are stored)"
            .formatted(
                line,
                event.length >= JsonLines.MOST_EVENT_BYTES ? "it has more than 1 MiB" : problem,
                stored));
  }
}
