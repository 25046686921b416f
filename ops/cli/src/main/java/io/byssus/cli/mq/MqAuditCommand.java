package io.byssus.cli.mq;

import io.byssus.cli.core.Connection;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Subcommand;
import io.byssus.client.ByssusClient;
import io.byssus.cluster.ThrowAwayFolder;
import io.byssus.mergequeue.history.BranchAudit;
import io.byssus.mergequeue.history.Landing;
import io.byssus.mergequeue.history.LandingText;
import io.byssus.mergequeue.history.QueueHistory;
import io.byssus.mergequeue.worker.AuditedRepository;
import io.byssus.mergequeue.worker.GitException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus mq audit}: compares a branch with the history of its queue. */
@Command(
    name = "audit",
    description = {
      "Shows, for every commit on the target branch, which checks passed on that exact commit.",
      "Reports commits that lack a passed check and commits that were pushed manually. Also"
          + " verifies each landed (merged) change by repeating the merge, squash or rebase in an"
          + " ordinary git clone and comparing the resulting files with those on the branch. This"
          + " requires git and access to the repository. Exit code 8 if it finds a problem."
    },
    footer = {"", "Examples:", "  byssus mq audit shop", "  byssus mq audit shop --problems"})
final class MqAuditCommand extends Subcommand {

  @Mixin private Connection connection;

  @Parameters(index = "0", paramLabel = "QUEUE", description = "The name of the MergeQueue.")
  private String queue;

  @Option(names = "--problems", description = "Show only problems.")
  private boolean problems;

  @Override
  public Integer call() throws IOException, GitException, InterruptedException {
    BranchAudit audit = new BranchAudit();
    try (ByssusClient client = connection.open()) {
      QueueHistory.read(client.mergeQueue(queue), 0, audit::add);
    }
    if (!audit.hasBegun()) {
      streams.err().println("nothing to audit: no worker has read the branch yet");
      return ExitCodes.OK;
    }
    List<Landing> landings;
    try (ThrowAwayFolder folder =
        ThrowAwayFolder.create(Path.of(System.getProperty("java.io.tmpdir")), "byssus-audit-")) {
      landings = audit.run(AuditedRepository.open(folder.path(), queue, audit.settings()));
    }
    landings.stream()
        .filter(landing -> !problems || landing.dropped() || !landing.problems().isEmpty())
        .flatMap(landing -> LandingText.lines(landing).stream())
        .forEach(streams.out()::println);
    streams.out().println(LandingText.summary(landings));
    return landings.stream().allMatch(landing -> landing.problems().isEmpty())
        ? ExitCodes.OK
        : ExitCodes.DIFFERENT;
  }
}
