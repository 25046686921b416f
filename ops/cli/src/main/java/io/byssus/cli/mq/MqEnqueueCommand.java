package io.byssus.cli.mq;

import com.google.common.base.Ascii;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.DurationConverter;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.core.StatusPoll;
import io.byssus.cli.text.MergeQueueText;
import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.MergeQueueClient;
import io.byssus.client.mergequeue.ChangeState;
import io.byssus.client.mergequeue.NewChange;
import io.byssus.client.mergequeue.QueueStatus;
import io.byssus.client.mergequeue.QueuedChange;
import io.byssus.mergequeue.state.ChangeFields;
import io.byssus.mergequeue.worker.CheckLogs;
import io.byssus.mergequeue.worker.GitException;
import io.byssus.mergequeue.worker.LocalCommit;
import io.byssus.runtime.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus mq enqueue}: adds a change to a queue. */
@Command(
    name = "enqueue",
    description = {
      "Adds a change to a merge queue: a commit and its ancestors that are not yet"
          + " on the branch.",
      "The commit must be in the queue's repository, so push it first. A change that is based on"
          + " another waiting change lands after that change. If you enqueue a branch again after"
          + " amending or rebasing it, the new change replaces the earlier one.",
      "With --wait: exit code 0 if the change landed, 1 if it did not, 4 on timeout. The end of a"
          + " failed check's output is printed to standard error."
    },
    footer = {
      "",
      "Examples:",
      "  git push origin HEAD:my-change && byssus mq enqueue shop",
      "  byssus mq enqueue shop my-change --priority 2 --wait 2h"
    })
final class MqEnqueueCommand extends ClientCommand {
  private static final String BRANCH = "branch ";
  private static final int TAIL_LINES = 40;
  private static final int TAIL_COLUMNS = 500;

  @Mixin private Output output;

  @Parameters(index = "0", paramLabel = "QUEUE", description = "The name of the MergeQueue.")
  private String queue;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "COMMIT",
      defaultValue = "HEAD",
      description =
          "A branch, tag or commit of the clone in the current directory, or the full"
              + " id of any commit. Default: ${DEFAULT-VALUE}")
  private String revision;

  @Option(
      names = "--title",
      paramLabel = "TEXT",
      description = "The title of the change. Default: the subject of its first commit")
  private String title;

  @Option(
      names = "--author",
      paramLabel = "NAME",
      description = "The author of the change. Default: the commit's author")
  private String author;

  @Option(
      names = "--needs",
      paramLabel = "N",
      description =
          "The number of the waiting change that this change depends on; 0: none. Default: detected"
              + " from the clone in the current directory")
  private Long needs;

  @Option(
      names = "--priority",
      paramLabel = "STEPS",
      defaultValue = "0",
      description =
          "The priority, -100 to 100. Each point of priority moves the change up to 20 places ahead"
              + " in the queue.")
  private int priority;

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      arity = "0..1",
      fallbackValue = "1d",
      converter = DurationConverter.class,
      description = "Wait for the outcome, for at most TIME. Default TIME: one day.")
  private Duration wait;

  private Path here;
  private LocalCommit commit;

  @Override
  protected void prepare() throws GitException, InterruptedException {
    here = Path.of("").toAbsolutePath();
    commit = LocalCommit.of(here, revision);
  }

  @Override
  protected int run(ByssusClient client) throws GitException, InterruptedException {
    MergeQueueClient target = client.mergeQueue(queue);
    QueueStatus status = target.status();
    List<String> ancestors = commit.ancestors(here);
    QueuedChange change =
        target.enqueue(
            new NewChange(
                commit.id(),
                ChangeFields.cut(title == null ? defaultTitle(status, ancestors) : title),
                ChangeFields.cut(author == null ? commit.author() : author),
                needs == null ? needed(status, ancestors) : needs,
                priority,
                source(status)));
    if (change.state() == ChangeState.WAITING) {
      replaceEarlierVersions(target, change, ancestors);
      boolean mayStandOnAnother =
          needs == null
              && change.needs() == 0
              && status.waiting().stream().anyMatch(other -> !other.commit().equals(commit.id()));
      if (mayStandOnAnother && !commit.hasHistory(here)) {
        warnOfUnknownStack(change);
      }
    }
    if (wait != null && change.state() == ChangeState.WAITING) {
      streams.err().println("#" + change.number() + " is waiting in " + queue);
      change = awaitEnd(target, change.number());
    }
    if (wait != null && change.state() == ChangeState.EVICTED) {
      printFailure(new CheckLogs(client, queue), change);
    }
    return print(change, wait != null);
  }

  private QueuedChange awaitEnd(MergeQueueClient target, long number) throws InterruptedException {
    long start = System.nanoTime();
    var poll = new StatusPoll(streams.err()::println);
    Optional<QueuedChange> last =
        Await.present(
            wait,
            Duration.ofSeconds(1),
            () ->
                poll.call(
                    () -> target.awaitEnd(number, wait.minusNanos(System.nanoTime() - start))));
    poll.requireStatus();
    return last.orElseThrow();
  }

  private void warnOfUnknownStack(QueuedChange change) {
    streams
        .err()
        .printf(
            "warning: the dependencies of #%d cannot be detected, because this directory is a"
                + " shallow clone or lacks the commit. If your change is based on another waiting"
                + " change, that change's commits will be merged with yours even if that change is"
                + " cancelled. To prevent this, cancel your change and enqueue it again with"
                + " --needs or from a full clone%n",
            change.number());
  }

  private String defaultTitle(QueueStatus status, List<String> ancestors)
      throws GitException, InterruptedException {
    List<String> others =
        Stream.concat(
                status.waiting().stream().filter(change -> ancestors.contains(change.commit())),
                status.ended().stream().filter(change -> change.state() == ChangeState.LANDED))
            .map(QueuedChange::commit)
            .toList();
    return commit.title(here, status.branch(), status.tip(), others);
  }

  /** Returns the nearest waiting change that is an ancestor, or 0. */
  private static long needed(QueueStatus status, List<String> ancestors) {
    Map<String, Long> waiting = new HashMap<>();
    status.waiting().forEach(change -> waiting.put(change.commit(), change.number()));
    return ancestors.stream().filter(waiting::containsKey).findFirst().map(waiting::get).orElse(0L);
  }

  /** Identifies the branch of a change across its versions; empty if it is on no branch. */
  private String source(QueueStatus status) throws GitException, InterruptedException {
    Optional<String> pushed = commit.pushedBranch(here, revision, status.branch());
    String source =
        pushed.isPresent()
            ? BRANCH + pushed.get()
            : LocalCommit.localBranch(here, revision)
                .filter(name -> !name.equals(status.branch()))
                .map(name -> BRANCH + name + " of " + commit.author())
                .orElse("");
    // A shortened name could equal that of another branch.
    return source.length() <= ChangeFields.MOST_TEXT ? source : "";
  }

  /** A version that the new one is built on stays: the two form a stack. */
  private void replaceEarlierVersions(
      MergeQueueClient target, QueuedChange change, List<String> ancestors) {
    if (!change.source().startsWith(BRANCH)) {
      return;
    }
    for (QueuedChange other : target.status().waiting()) {
      if (other.source().equals(change.source())
          && other.number() < change.number()
          && other.number() != change.needs()
          && !ancestors.contains(other.commit())) {
        boolean withdrawn = target.cancel(other.number()).state() == ChangeState.WITHDRAWN;
        streams
            .err()
            .printf(
                withdrawn
                    ? "#%d replaces #%d, an earlier version of %s%n"
                    : "#%d is too late to replace #%d, an earlier version of %s that is already"
                        + " being merged%n",
                change.number(),
                other.number(),
                change.source());
      }
    }
  }

  private void printFailure(CheckLogs logs, QueuedChange change) {
    Optional<CheckLogs.Log> log;
    try {
      log = logs.failure(change.number(), change.reason());
    } catch (ByssusClientException e) {
      // The exit code must still report the eviction.
      streams.err().println("Failed to read the check's log: " + e.getMessage());
      return;
    }
    if (log.isPresent()) {
      List<String> lines = log.get().output().stripTrailing().lines().toList();
      streams.err().println("== " + log.get().heading());
      for (String line : lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size())) {
        streams.err().println(Ascii.truncate(line, TAIL_COLUMNS, "..."));
      }
      streams.err().println("== full log: byssus mq log " + queue + " " + change.number());
    }
  }

  private int print(QueuedChange change, boolean waited) {
    output.print(streams, MqChangeJson.of(change), MergeQueueText.line(change));
    return !waited || change.state() == ChangeState.LANDED
        ? ExitCodes.OK
        : change.state() == ChangeState.WAITING ? ExitCodes.UNAVAILABLE : ExitCodes.FAILED;
  }
}
