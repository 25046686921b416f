package io.byssus.cli.mq;

import io.byssus.cli.core.Connection;
import io.byssus.cli.core.DurationText;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.core.Streams;
import io.byssus.cli.text.MergeQueueText;
import io.byssus.client.ByssusClient;
import io.byssus.client.MergeQueueClient;
import io.byssus.client.mergequeue.ChangeState;
import io.byssus.client.mergequeue.NewChange;
import io.byssus.client.mergequeue.QueuedChange;
import io.byssus.mergequeue.state.ChangeFields;
import io.byssus.mergequeue.worker.GitException;
import io.byssus.mergequeue.worker.LocalCommit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus mq enqueue}: adds a change to a queue. */
@Command(
    name = "enqueue",
    description = {
      "Adds a change to a merge queue: a commit, with all before it that the branch lacks.",
      "The commit has to be in the queue's repository, so push it first. Where it stands on another"
          + " change that waits, it lands after that one.",
      "With --wait: exit code 0 once it has landed, 1 if it did not, 4 if it still waits then."
    },
    footer = {
      "",
      "Examples:",
      "  git push origin HEAD:my-change && byssus mq enqueue shop",
      "  byssus mq enqueue shop my-change --priority 2 --wait 2h"
    })
final class MqEnqueueCommand implements Callable<Integer> {
  private final Streams streams;

  @Mixin private Connection connection;
  @Mixin private Output output;

  @Parameters(index = "0", paramLabel = "QUEUE", description = "The name of the MergeQueue.")
  private String queue;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "COMMIT",
      defaultValue = "HEAD",
      description =
          "A branch, tag or commit of the clone in this folder, or the full id of any commit."
              + " Default: ${DEFAULT-VALUE}")
  private String revision;

  @Option(
      names = "--title",
      paramLabel = "TEXT",
      description = "What it is about. Default: the first line of the commit's message")
  private String title;

  @Option(
      names = "--author",
      paramLabel = "NAME",
      description = "Who wants it to land. Default: the commit's author")
  private String author;

  @Option(
      names = "--needs",
      paramLabel = "N",
      description =
          "The change that it stands on. Default: found out in this folder; 0: none at all")
  private Long needs;

  @Option(
      names = "--priority",
      paramLabel = "STEPS",
      defaultValue = "0",
      description = "How many steps of 20 places it is ahead of its arrival, -100 to 100.")
  private int priority;

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      arity = "0..1",
      fallbackValue = "1d",
      converter = DurationText.class,
      description = "Wait until it has ended, at the most so long; without TIME a day.")
  private Duration wait;

  MqEnqueueCommand(Streams streams) {
    this.streams = streams;
  }

  @Override
  public Integer call() throws GitException, InterruptedException {
    Path here = Path.of("").toAbsolutePath();
    LocalCommit commit = LocalCommit.of(here, revision);
    try (ByssusClient client = connection.open()) {
      MergeQueueClient target = client.mergeQueue(queue);
      QueuedChange change =
          target.enqueue(
              new NewChange(
                  commit.id(),
                  ChangeFields.cut(title == null ? commit.subject() : title),
                  ChangeFields.cut(author == null ? commit.author() : author),
                  needs == null ? needed(target, commit, here) : needs,
                  priority,
                  ""));
      if (wait == null || change.state() != ChangeState.WAITING) {
        return print(change, wait != null);
      }
      streams.err().println("#" + change.number() + " waits in " + queue);
      return print(target.awaitEnd(change.number(), wait), true);
    }
  }

  private static long needed(MergeQueueClient target, LocalCommit commit, Path here)
      throws GitException, InterruptedException {
    List<QueuedChange> waiting =
        target.status().waiting().stream()
            .filter(change -> !change.commit().equals(commit.id()))
            .toList();
    return commit
        .standsOn(here, waiting.stream().map(QueuedChange::commit).toList())
        .flatMap(
            other -> waiting.stream().filter(change -> change.commit().equals(other)).findFirst())
        .map(QueuedChange::number)
        .orElse(0L);
  }

  private int print(QueuedChange change, boolean waited) {
    if (output.json()) {
      Output.print(streams, MqChangeJson.of(change));
    } else {
      streams.out().println(MergeQueueText.line(change));
    }
    return !waited || change.state() == ChangeState.LANDED
        ? ExitCodes.OK
        : change.state() == ChangeState.WAITING ? ExitCodes.UNAVAILABLE : ExitCodes.FAILED;
  }
}
