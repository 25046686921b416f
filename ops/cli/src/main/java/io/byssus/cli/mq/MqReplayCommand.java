package io.byssus.cli.mq;

import io.byssus.cli.core.Connection;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Subcommand;
import io.byssus.client.ByssusClient;
import io.byssus.client.MergeQueueClient;
import io.byssus.mergequeue.history.EventText;
import io.byssus.mergequeue.history.QueueHistory;
import io.byssus.mergequeue.state.MergeQueueState;
import io.byssus.mergequeue.state.QueueStateMachine;
import io.byssus.proto.mergequeue.v1.GetQueueRequest;
import io.byssus.proto.mergequeue.v1.GetQueueResponse;
import io.byssus.proto.mergequeue.v1.MergeQueueServiceGrpc;
import io.byssus.proto.mergequeue.v1.RecordedEvent;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus mq replay}: prints the history of a queue. */
@Command(
    name = "replay",
    description = {
      "Prints the history of a merge queue: each event, and the state after it.",
      "The queue's state is recomputed from the events and compared byte for byte with the state of"
          + " the running queue; exit code 8 if they differ. With --file, no cluster is needed."
    },
    footer = {
      "",
      "Examples:",
      "  byssus mq replay shop",
      "  byssus mq replay shop --export shop.events",
      "  byssus mq replay shop --file shop.events --state"
    })
final class MqReplayCommand extends Subcommand {

  @Mixin private Connection connection;

  @Parameters(index = "0", paramLabel = "QUEUE", description = "The name of the MergeQueue.")
  private String queue;

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description = "Read the history from a file that --export has written.")
  private Path file;

  @Option(
      names = "--export",
      paramLabel = "FILE",
      description = "Write the history into a file, too.")
  private Path export;

  @Option(
      names = "--state",
      description = "After the history, print the queue's complete internal state.")
  private boolean rows;

  @Override
  public Integer call() throws IOException {
    QueueStateMachine machine = new QueueStateMachine(new MergeQueueState());
    if (file != null) {
      QueueHistory.read(file, event -> fold(machine, event));
      print(machine);
      return ExitCodes.OK;
    }
    boolean equal;
    try (ByssusClient client = connection.open();
        OutputStream out =
            export == null ? OutputStream.nullOutputStream() : Files.newOutputStream(export)) {
      MergeQueueClient target = client.mergeQueue(queue);
      GetQueueResponse live;
      long next = 0;
      do {
        next =
            QueueHistory.read(
                target,
                next,
                event -> {
                  fold(machine, event);
                  write(event, out);
                });
        live =
            target.call(
                MergeQueueServiceGrpc.getGetQueueMethod(),
                GetQueueRequest.newBuilder().setQueue(queue).build());
        // What has come in meanwhile is read, too.
      } while (live.getNextOffset() != next);
      equal = live.getDigest().equals(machine.state().digest());
    }
    print(machine);
    streams
        .out()
        .println(
            equal
                ? "the replayed state equals that of the running queue"
                : "THE STATE DIFFERS from that of the running queue. This is a bug in Byssus: run"
                    + " this command again with --export FILE and attach the file to a bug"
                    + " report");
    return equal ? ExitCodes.OK : ExitCodes.DIFFERENT;
  }

  private void fold(QueueStateMachine machine, RecordedEvent event) {
    machine.apply(event.getEvent(), event.getTimeMs());
    streams
        .out()
        .println(
            event.getOffset()
                + " "
                + Instant.ofEpochMilli(event.getTimeMs())
                + " "
                + EventText.of(event.getEvent())
                + " -> "
                + EventText.of(machine.state()));
  }

  private static void write(RecordedEvent event, OutputStream out) {
    try {
      event.writeDelimitedTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void print(QueueStateMachine machine) {
    if (rows) {
      machine
          .state()
          .rows()
          .forEach((key, row) -> streams.out().println(key + " " + row.toString().strip()));
    }
    streams
        .out()
        .println(
            "SHA-256 of the state: "
                + HexFormat.of().formatHex(machine.state().digest().toByteArray()));
  }
}
