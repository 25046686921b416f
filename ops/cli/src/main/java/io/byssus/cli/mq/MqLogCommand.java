package io.byssus.cli.mq;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.text.MergeQueueText;
import io.byssus.client.ByssusClient;
import io.byssus.client.mergequeue.ChangeState;
import io.byssus.client.mergequeue.QueueStatus;
import io.byssus.client.mergequeue.QueuedChange;
import io.byssus.mergequeue.worker.CheckLogs;
import io.byssus.mergequeue.worker.CheckLogs.Log;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus mq log}: prints the output of a change's checks. */
@Command(
    name = "log",
    description = {
      "Prints the output of a change's checks.",
      "If a failed check removed the change from the queue, prints the output of that check;"
          + " otherwise prints the last finished run of each check. The first 32 KiB and the last"
          + " 480 KiB of a run are kept for 7 days. Exit code 3 if there is no log."
    },
    footer = {"", "Examples:", "  byssus mq log shop 17", "  byssus mq log shop 17 --all"})
final class MqLogCommand extends ClientCommand {

  @Parameters(index = "0", paramLabel = "QUEUE", description = "The name of the MergeQueue.")
  private String queue;

  @Parameters(
      index = "1",
      paramLabel = "CHANGE",
      description =
          "The change number, as in 17; use 0 for the checks that the queue ran on the target"
              + " branch.")
  private long number;

  @Option(
      names = "--all",
      description = "Print the last passed run and the last failed run of every check.")
  private boolean all;

  @Override
  protected int run(ByssusClient client) {
    QueueStatus status = client.mergeQueue(queue).status();
    Optional<QueuedChange> change =
        Stream.concat(status.waiting().stream(), status.ended().stream())
            .filter(each -> each.number() == number)
            .findFirst();
    CheckLogs stored = new CheckLogs(client, queue);
    List<Log> logs =
        change
            .filter(each -> !all && each.state() == ChangeState.EVICTED)
            .flatMap(each -> stored.failure(number, each.reason()))
            .map(List::of)
            .orElseGet(() -> all ? stored.all(number) : stored.latest(number));
    if (logs.isEmpty()) {
      streams.err().println(missing(change));
      return ExitCodes.NOT_FOUND;
    }
    for (Log log : logs) {
      streams.out().println("== " + log.heading());
      log.output().lines().forEach(streams.out()::println);
    }
    return ExitCodes.OK;
  }

  private String missing(Optional<QueuedChange> change) {
    if (change.isEmpty() && number != CheckLogs.BRANCH) {
      return "#"
          + number
          + " is not in the queue; 'byssus mq status "
          + queue
          + "' lists the changes";
    }
    return change.map(each -> MergeQueueText.line(each) + "\n").orElse("")
        + "No log is stored. A worker stores the output of a check when the check finishes, and the"
        + " output is kept for 7 days.";
  }
}
