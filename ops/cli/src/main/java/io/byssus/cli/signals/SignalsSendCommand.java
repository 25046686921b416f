package io.byssus.cli.signals;

import io.byssus.cli.core.Connection;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Streams;
import io.byssus.client.ByssusClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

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
  private static final int MOST_CHARACTERS = 1 << 20;

  private final Streams streams;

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
        InputStream in = file.equals("-") ? streams.in() : Files.newInputStream(Path.of(file));
        var lines = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8))) {
      List<String> some = new ArrayList<>();
      int characters = 0;
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.isBlank()) {
          continue;
        }
        if (some.size() == MOST_EVENTS || characters + line.length() > MOST_CHARACTERS) {
          client.signals().send(topic, some);
          some.clear();
          characters = 0;
        }
        some.add(line);
        characters += line.length();
        sent++;
      }
      if (!some.isEmpty()) {
        client.signals().send(topic, some);
      }
    }
    streams.out().println(sent + (sent == 1 ? " event is stored" : " events are stored"));
    return ExitCodes.OK;
  }
}
