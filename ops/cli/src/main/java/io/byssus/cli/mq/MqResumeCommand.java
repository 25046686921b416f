package io.byssus.cli.mq;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.client.ByssusClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code byssus mq resume}: goes on with landing. */
@Command(
    name = "resume",
    description = {"Lets a paused merge queue land (merge) changes again."})
final class MqResumeCommand extends ClientCommand {

  @Parameters(index = "0", paramLabel = "QUEUE", description = "The name of the MergeQueue.")
  private String queue;

  @Override
  protected int run(ByssusClient client) {
    client.mergeQueue(queue).resume();
    streams.err().println(queue + " is resumed");
    return ExitCodes.OK;
  }
}
