package io.byssus.cli.mq;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.client.ByssusClient;
import io.byssus.mergequeue.state.ChangeFields;
import io.byssus.mergequeue.worker.CheckMemory;
import io.byssus.proto.mergequeue.v1.CheckSettings;
import io.byssus.proto.mergequeue.v1.GetQueueRequest;
import io.byssus.proto.mergequeue.v1.GetQueueResponse;
import io.byssus.proto.mergequeue.v1.MergeQueueServiceGrpc;
import io.byssus.proto.mergequeue.v1.WaitingChange;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus mq report}: reports the result of a check from outside. */
@Command(
    name = "report",
    description = {
      "Reports the result of an external check on a candidate commit.",
      "An external check has no command in the MergeQueue definition, because your CI system runs"
          + " it.",
      "A candidate is the commit that would land: a change applied on top of the changes ahead of"
          + " it. Candidates are pushed to the branches byssus/QUEUE/NAME of the repository."
    },
    footer = {
      "",
      "Examples:",
      "  byssus mq report shop 3f786850e387550fdab836ed7e6dc881de23001b ci passed --by jenkins"
    })
final class MqReportCommand extends ClientCommand {

  @Parameters(index = "0", paramLabel = "QUEUE", description = "The name of the MergeQueue.")
  private String queue;

  @Parameters(index = "1", paramLabel = "COMMIT", description = "The candidate's full commit id.")
  private String commit;

  @Parameters(index = "2", paramLabel = "CHECK", description = "The name of the check.")
  private String check;

  @Parameters(
      index = "3",
      paramLabel = "RESULT",
      description = "The result: ${COMPLETION-CANDIDATES}.")
  private Result result;

  @Option(
      names = "--by",
      paramLabel = "NAME",
      defaultValue = "byssus mq report",
      description = "The name of the reporter. Default: ${DEFAULT-VALUE}")
  private String reporter;

  private enum Result {
    passed,
    failed
  }

  @Override
  protected void prepare() {
    if (!ChangeFields.isCommit(commit)) {
      throw usage("the commit must be a full id: 40 or 64 characters of 0-9 and a-f");
    }
  }

  @Override
  protected boolean writesRecords() {
    return true;
  }

  @Override
  protected int run(ByssusClient client) {
    GetQueueResponse state =
        client
            .mergeQueue(queue)
            .call(
                MergeQueueServiceGrpc.getGetQueueMethod(),
                GetQueueRequest.newBuilder().setQueue(queue).build());
    requireCheck(state);
    warnIfNoCandidate(state);
    new CheckMemory(client, queue)
        .report(commit, check, new CheckMemory.Outside(result == Result.passed, reporter));
    return ExitCodes.OK;
  }

  /** No error: a CI system may report on every commit that it builds. */
  private void warnIfNoCandidate(GetQueueResponse state) {
    for (WaitingChange waiting : state.getWaitingList()) {
      if (waiting.getChange().getCommit().equals(commit)) {
        streams
            .err()
            .printf(
                "warning: this result does not count for #%d, because it is for the change's own"
                    + " commit. Check and report the candidate (the commit that would land)"
                    + " instead. To list candidates: git ls-remote origin"
                    + " 'refs/heads/byssus/%s/*'%n",
                waiting.getChange().getNumber(), queue);
      }
    }
  }

  private void requireCheck(GetQueueResponse state) {
    List<String> outside =
        state.getSettings().getChecksList().stream()
            .filter(each -> each.getCommand().isEmpty())
            .map(CheckSettings::getName)
            .toList();
    if (!outside.contains(check)) {
      throw usage(
          queue + " has no external check '" + check + "'; its external checks: " + outside);
    }
  }
}
