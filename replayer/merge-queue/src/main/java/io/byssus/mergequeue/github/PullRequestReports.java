package io.byssus.mergequeue.github;

import io.byssus.client.ByssusClientException;
import io.byssus.client.MergeQueueClient;
import io.byssus.client.mergequeue.ChangeState;
import io.byssus.client.mergequeue.QueueStatus;
import io.byssus.client.mergequeue.QueuedChange;
import io.byssus.mergequeue.github.GitHubApi.State;
import io.byssus.mergequeue.github.GitHubException.Kind;
import io.byssus.proto.mergequeue.v1.MergeMethod;
import io.byssus.runtime.ServiceLoop;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reports changes on their pull requests: a pending status when a change is enqueued, and a final
 * status and a comment when it ends. The status omits the position in the queue, because GitHub
 * allows only 500 writes an hour.
 */
final class PullRequestReports implements AutoCloseable {
  private final MergeQueueClient queue;
  private final GitHubApi github;
  private final BridgeStore store;
  private final PullRequestBridge.Settings settings;
  private final Retries<Report> retries;
  private final Consumer<String> log;
  private final ServiceLoop loop = ServiceLoop.named("github-reports").build(this::follow);

  /** The finished steps of each report, which a retry does not repeat. */
  private final Map<Report, Set<Step>> finished = new HashMap<>();

  private record Report(long change, ChangeState state) {
    static Report of(QueuedChange change) {
      return new Report(change.number(), change.state());
    }
  }

  private enum Step {
    STATUS,
    CLOSE,
    COMMENT,
    ALL
  }

  PullRequestReports(
      MergeQueueClient queue,
      GitHubApi github,
      BridgeStore store,
      PullRequestBridge.Settings settings,
      Consumer<String> log) {
    this.queue = queue;
    this.github = github;
    this.store = store;
    this.settings = settings;
    this.retries = new Retries<>(settings.timing().retryDelay(), log);
    this.log = log;
  }

  void start() {
    loop.start();
  }

  private void follow() throws InterruptedException {
    try {
      for (QueueStatus status = queue.status(); loop.isOpen(); status = queue.await(status)) {
        report(status);
      }
    } catch (ByssusClientException e) {
      log.accept(e.getMessage());
      loop.pause(settings.timing().retryDelay());
    }
  }

  /** Reports ended changes first, in case the writes run out. */
  private void report(QueueStatus status) throws InterruptedException {
    List<QueuedChange> changes =
        Stream.concat(status.ended().stream(), status.waiting().stream())
            .filter(change -> settings.pullRequestOf(change).isPresent())
            .toList();
    Set<Report> listed = changes.stream().map(Report::of).collect(Collectors.toSet());
    finished.keySet().retainAll(listed);
    retries.retain(listed);
    Map<String, Long> latest =
        changes.stream()
            .collect(Collectors.toMap(QueuedChange::commit, QueuedChange::number, Math::max));
    for (QueuedChange change : changes) {
      boolean ownsStatus = latest.get(change.commit()) == change.number();
      if (loop.isOpen() && !steps(change).contains(Step.ALL)) {
        retries.attempt(Report.of(change), () -> report(change, ownsStatus));
      }
    }
  }

  /**
   * @param ownsStatus false if the commit was enqueued again, so that its status is a later
   *     change's
   */
  private void report(QueuedChange change, boolean ownsStatus)
      throws GitHubException, InterruptedException {
    if (change.state() == ChangeState.WAITING) {
      setStatus(change, State.PENDING, "in the queue as change #" + change.number());
    } else if (!store.isReported(change)) {
      long pullRequest = settings.pullRequestOf(change).orElseThrow();
      boolean landed = change.state() == ChangeState.LANDED;
      String reason =
          change.state() == ChangeState.WITHDRAWN
              ? store.withdrawalReason(change).orElse(change.reason())
              : change.reason();
      String text = landed ? "landed as " + change.landedAs() : "not landed: " + reason;
      if (ownsStatus) {
        setStatus(change, landed ? State.SUCCESS : State.FAILURE, text);
      }
      if (landed) {
        once(change, Step.CLOSE, () -> closeIfRewritten(pullRequest, change));
      }
      once(change, Step.COMMENT, () -> github.comment(pullRequest, comment(change, reason)));
      store.markReported(change, text);
    }
    steps(change).add(Step.ALL);
  }

  private void setStatus(QueuedChange change, State state, String text)
      throws GitHubException, InterruptedException {
    once(
        change,
        Step.STATUS,
        () -> github.setStatus(change.commit(), "merge queue " + queue.name(), state, text));
  }

  /**
   * GitHub closes a pull request by itself only if its head is on the branch. One that has commits
   * which did not land stays open.
   */
  private void closeIfRewritten(long pullRequest, QueuedChange change)
      throws GitHubException, InterruptedException {
    if (PullRequestBridge.queueSettings(queue).getMethod() != MergeMethod.MERGE
        && github
            .pullRequest(pullRequest)
            .filter(request -> request.open() && request.commit().equals(change.commit()))
            .isPresent()) {
      github.close(pullRequest);
    }
  }

  private void once(QueuedChange change, Step step, Retries.Task task)
      throws GitHubException, InterruptedException {
    if (steps(change).contains(step)) {
      return;
    }
    try {
      task.run();
    } catch (GitHubException e) {
      long pullRequest = settings.pullRequestOf(change).orElseThrow();
      boolean deleted = e.kind() == Kind.NOT_FOUND && github.pullRequest(pullRequest).isEmpty();
      if (e.kind() != Kind.REJECTED && !deleted) {
        throw e;
      }
      log.accept(e.getMessage());
    }
    steps(change).add(step);
  }

  private Set<Step> steps(QueuedChange change) {
    return finished.computeIfAbsent(Report.of(change), report -> new HashSet<>());
  }

  private String comment(QueuedChange change, String reason) {
    if (change.state() == ChangeState.LANDED) {
      return "Landed as " + change.landedAs() + ".";
    }
    return """
    Change `#%d` %s:

    ```
    %s
    ```

    %sTo try again, remove the label and add it again.\
    """
        .formatted(
            change.number(),
            change.state() == ChangeState.DROPPED
                ? "had landed, but is no longer on the branch"
                : "did not land",
            reason.replace("```", "'''"),
            change.state() == ChangeState.EVICTED
                ? "`byssus mq log %s %d` prints the output of its checks. "
                    .formatted(queue.name(), change.number())
                : "");
  }

  @Override
  public void close() {
    loop.close();
  }
}
