package io.byssus.cli.mq;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.text.MergeQueueText;
import io.byssus.client.ByssusClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code byssus mq cancel}: takes a change out of a queue. */
@Command(
    name = "cancel",
    description = {
      "Removes a change, and the changes that depend on it, from a merge queue.",
      "A change that is already being pushed may still land (be merged). The output shows the state"
          + " of the change after the request."
    },
    footer = {"", "Examples:", "  byssus mq cancel shop 17"})
final class MqCancelCommand extends ClientCommand {

  @Parameters(index = "0", paramLabel = "QUEUE", description = "The name of the MergeQueue.")
  private String queue;

  @Parameters(index = "1", paramLabel = "CHANGE", description = "The change number, as in 17.")
  private long change;

  @Override
  protected int run(ByssusClient client) {
    streams.out().println(MergeQueueText.line(client.mergeQueue(queue).cancel(change)));
    return ExitCodes.OK;
  }
}
