package io.byssus.cli.mq;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.client.ByssusClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus mq pause}: stops landing. */
@Command(
    name = "pause",
    description = {
      "Stops a merge queue from landing (merging) changes until 'byssus mq resume'.",
      "Checks continue to run."
    },
    footer = {"", "Examples:", "  byssus mq pause shop --reason 'release of 2.4'"})
final class MqPauseCommand extends ClientCommand {

  @Parameters(index = "0", paramLabel = "QUEUE", description = "The name of the MergeQueue.")
  private String queue;

  @Option(
      names = "--reason",
      paramLabel = "TEXT",
      defaultValue = "",
      description = "The reason, shown to users with waiting changes.")
  private String reason;

  @Override
  protected int run(ByssusClient client) {
    client.mergeQueue(queue).pause(reason);
    streams.err().println(queue + " is paused");
    return ExitCodes.OK;
  }
}
