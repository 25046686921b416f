package io.byssus.cli.mq;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.text.MergeQueueText;
import io.byssus.client.ByssusClient;
import io.byssus.client.MergeQueueClient;
import io.byssus.client.mergequeue.QueueStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus mq status}: shows what a queue is doing. */
@Command(
    name = "status",
    description = {
      "Shows the status of a merge queue: waiting changes, finished changes and workers."
    },
    footer = {
      "",
      "Examples:",
      "  byssus mq status shop",
      "  byssus mq status shop --watch",
      "  byssus mq status shop --json"
    })
final class MqStatusCommand extends ClientCommand {

  @Parameters(index = "0", paramLabel = "QUEUE", description = "The name of the MergeQueue.")
  private String queue;

  @Mixin private Output output;

  @Option(
      names = "--ended",
      paramLabel = "N",
      defaultValue = "10",
      description =
          "The number of finished changes to show, up to 1,000. Default: ${DEFAULT-VALUE}")
  private int ended;

  @Option(
      names = "--watch",
      description = "Print the status again whenever it changes, until Ctrl-C.")
  private boolean watch;

  @Override
  protected int run(ByssusClient client) {
    if (ended < 0) {
      throw usage("--ended must be at least 0, got " + ended);
    }
    MergeQueueClient target = client.mergeQueue(queue);
    QueueStatus status = target.status();
    print(status);
    if (status.ended().size() > ended) {
      streams
          .err()
          .printf("showing the last %d finished changes; --ended 1000 lists up to 1,000%n", ended);
    }
    while (watch) {
      QueueStatus next = target.await(status);
      // Only the JSON shows the progress of checks, which also raises the revision.
      if (next.revision() != status.revision()
          && (output.json()
              || !MergeQueueText.lines(next, ended).equals(MergeQueueText.lines(status, ended)))) {
        streams.out().println();
        print(next);
      }
      status = next;
    }
    return ExitCodes.OK;
  }

  private void print(QueueStatus status) {
    if (!output.json()) {
      MergeQueueText.lines(status, ended).forEach(streams.out()::println);
      return;
    }
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("branch", status.branch())
        .put("tip", status.tip())
        .put("paused", status.paused())
        .put("pause_reason", status.pauseReason())
        .put("problem", status.problem());
    ArrayNode waiting = json.putArray("waiting");
    status.waiting().forEach(change -> waiting.add(MqChangeJson.of(change)));
    ArrayNode over = json.putArray("ended");
    status.ended().stream().limit(ended).forEach(change -> over.add(MqChangeJson.of(change)));
    ArrayNode workers = json.putArray("workers");
    status
        .workers()
        .forEach(
            worker ->
                workers
                    .addObject()
                    .put("name", worker.name())
                    .put("action", worker.action())
                    .put("problem", worker.problem()));
    Output.print(streams, json);
  }
}
