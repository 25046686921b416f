package io.byssus.cli.mq;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.text.MergeQueueText;
import io.byssus.client.ByssusClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code byssus mq prioritise}: gives a change another priority. */
@Command(
    name = "prioritise",
    description = {
      "Sets the priority of a change.",
      "For each point of priority, the change is ordered as if it had been enqueued 20 changes"
          + " earlier. A change with a high priority therefore cannot delay other changes"
          + " indefinitely."
    },
    footer = {"", "Examples:", "  byssus mq prioritise shop 17 3"})
final class MqPrioritiseCommand extends ClientCommand {

  @Parameters(index = "0", paramLabel = "QUEUE", description = "The name of the MergeQueue.")
  private String queue;

  @Parameters(index = "1", paramLabel = "CHANGE", description = "The change number, as in 17.")
  private long change;

  @Parameters(index = "2", paramLabel = "STEPS", description = "The priority, -100 to 100.")
  private int steps;

  @Override
  protected int run(ByssusClient client) {
    streams.out().println(MergeQueueText.line(client.mergeQueue(queue).prioritise(change, steps)));
    return ExitCodes.OK;
  }
}
