package io.byssus.cli.signals;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.InvalidRequestException;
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
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code byssus signals send}: writes events into a topic. */
@Command(
    name = "send",
    description = {
      "Writes events to a topic that a definition reads. Creates the topic if it"
          + " does not exist.",
      "An event can be stored twice after a failure. A definition ignores the duplicate if its 'id'"
          + " setting gives each event a unique id."
    },
    footer = {
      "",
      "Examples:",
      "  byssus signals send requests requests.jsonl",
      "  echo '{\"user\":\"ada\",\"time\":\"2026-11-22T10:00:00Z\"}' | byssus signals send visits -"
    })
final class SignalsSendCommand extends ClientCommand {
  private static final int MOST_EVENTS = 1_000;
  private static final int MAX_BATCH_BYTES = 1 << 20;

  private long stored;

  @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic.")
  private String topic;

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      description = "A file with an event on each line, as JSON; -: standard input.")
  private String file;

  @Override
  protected void prepare() throws IOException {
    // After a bad line, the user sends the whole file again, which would repeat events before it.
    if (!file.equals("-") && Files.isRegularFile(Path.of(file))) {
      read(batch -> {});
    }
  }

  @Override
  protected boolean writesRecords() {
    return true;
  }

  @Override
  protected int run(ByssusClient client) throws IOException {
    read(batch -> send(client, batch));
    streams.out().println(stored + (stored == 1 ? " event is stored" : " events are stored"));
    return ExitCodes.OK;
  }

  private void read(Consumer<List<String>> batches) throws IOException {
    try (var lines =
        new JsonLines(file.equals("-") ? streams.in() : Files.newInputStream(Path.of(file)))) {
      List<String> batch = new ArrayList<>();
      int bytes = 0;
      for (byte[] event = lines.next(); event != null; event = lines.next()) {
        String line = checked(event, lines.line());
        if (batch.size() == MOST_EVENTS
            || (!batch.isEmpty() && bytes + event.length > MAX_BATCH_BYTES)) {
          batches.accept(batch);
          batch.clear();
          bytes = 0;
        }
        batch.add(line);
        bytes += event.length;
      }
      if (!batch.isEmpty()) {
        batches.accept(batch);
      }
    }
  }

  private void send(ByssusClient client, List<String> batch) {
    try {
      client.signals().send(topic, batch);
    } catch (InvalidRequestException e) {
      throw e;
    } catch (ByssusClientException e) {
      streams
          .err()
          .printf(
              "sending stopped: the first %d events are stored, and the next %d may or may not be"
                  + " stored%n",
              stored, batch.size());
      throw e;
    }
    stored += batch.size();
  }

  /** The dispatcher checks events too, but cannot name their lines. */
  private String checked(byte[] event, long line) {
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
    throw usage(
        "line %d cannot be read: %s (%d events before it are stored)"
            .formatted(
                line,
                event.length >= JsonLines.MOST_EVENT_BYTES ? "it exceeds 1 MiB" : problem,
                stored));
  }
}
