package io.byssus.mergequeue.github;

import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.MergeQueueClient;
import io.byssus.client.Namespace;
import io.byssus.client.WriteOptions;
import io.byssus.client.mergequeue.ChangeState;
import io.byssus.client.mergequeue.QueueStatus;
import io.byssus.client.mergequeue.QueuedChange;
import io.byssus.clustermap.Backoff;
import io.byssus.mergequeue.github.GitHubApi.State;
import io.byssus.mergequeue.worker.CheckMemory;
import io.byssus.proto.mergequeue.v1.GetQueueRequest;
import io.byssus.proto.mergequeue.v1.MergeMethod;
import io.byssus.proto.mergequeue.v1.MergeQueueServiceGrpc;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Shows on pull requests how their changes stand. Where GitHub does not take one report, the others
 * go on, and that one is tried again later. That an end was reported is kept in the store.
 */
final class PullRequestReports {
  private static final long AGAIN_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final Duration FIRST_REST = Duration.ofSeconds(10);
  private static final Duration LONGEST_REST = Duration.ofMinutes(30);

  private final MergeQueueClient queue;
  private final Namespace reported;
  private final GitHubApi github;
  private final String source;
  private final Consumer<String> log;
  private final Map<Long, Shown> shown = new HashMap<>();
  private final Map<Long, Rest> resting = new HashMap<>();

  private record Shown(String text, long at) {}

  private record Rest(Backoff backoff, long until) {}

  private interface Call {
    void run() throws GitHubException, InterruptedException;
  }

  /**
   * @param source how the sources of the pull requests' changes begin; their numbers follow
   */
  PullRequestReports(
      ByssusClient client, String queue, GitHubApi github, String source, Consumer<String> log) {
    this.queue = client.mergeQueue(queue);
    this.reported = client.namespace(CheckMemory.namespace(queue));
    this.github = github;
    this.source = source;
    this.log = log;
  }

  /** Reports what has changed. */
  void report(QueueStatus status) throws InterruptedException {
    List<QueuedChange> changes =
        Stream.concat(status.waiting().stream(), status.ended().stream())
            .filter(change -> change.source().startsWith(source))
            .toList();
    Set<Long> numbers = new HashSet<>();
    for (QueuedChange change : changes) {
      numbers.add(change.number());
      Rest rest = resting.get(change.number());
      if (rest == null || System.nanoTime() - rest.until() > 0) {
        report(change);
      }
    }
    shown.keySet().retainAll(numbers);
    resting.keySet().retainAll(numbers);
  }

  private void report(QueuedChange change) throws InterruptedException {
    try {
      if (change.state() == ChangeState.WAITING) {
        show(change);
      } else {
        end(change);
      }
      resting.remove(change.number());
    } catch (GitHubException e) {
      log.accept(e.getMessage());
      Rest before = resting.get(change.number());
      Backoff backoff = before == null ? new Backoff(FIRST_REST, LONGEST_REST) : before.backoff();
      resting.put(change.number(), new Rest(backoff, System.nanoTime() + backoff.nextNanos()));
    }
  }

  /** What GitHub will never take is left out: the pull request may be gone, or locked. */
  private void attempt(Call call) throws GitHubException, InterruptedException {
    try {
      call.run();
    } catch (GitHubException e) {
      if (!e.isLasting()) {
        throw e;
      }
      log.accept(e.getMessage());
    }
  }

  private void show(QueuedChange change) throws GitHubException, InterruptedException {
    String text = "waits for " + change.reason();
    Shown last = shown.get(change.number());
    if (last == null
        || (!last.text().equals(text) && System.nanoTime() - last.at() > AGAIN_NANOS)) {
      attempt(() -> github.setStatus(change.commit(), context(), State.PENDING, text));
      shown.put(change.number(), new Shown(text, System.nanoTime()));
    }
  }

  private String context() {
    return "merge queue " + queue.name();
  }

  /** Once for each end: a change that has landed may be dropped later. */
  private void end(QueuedChange change) throws GitHubException, InterruptedException {
    String end = change.state().name();
    Key key = Key.of("github/" + change.number(), end);
    if (shown.getOrDefault(change.number(), new Shown("", 0)).text().equals(end)) {
      return;
    }
    if (reported.get(key).isEmpty()) {
      long pullRequest = Long.parseLong(change.source().substring(source.length()));
      boolean landed = change.state() == ChangeState.LANDED;
      String text = landed ? "landed as " + change.landedAs() : "not landed: " + change.reason();
      State state = landed ? State.SUCCESS : State.FAILURE;
      attempt(() -> github.setStatus(change.commit(), context(), state, text));
      if (landed && !isMerged()) {
        attempt(() -> github.close(pullRequest));
      }
      attempt(() -> github.comment(pullRequest, comment(change)));
      // For as long as the queue: it may list the change for years.
      reported.put(key, text, WriteOptions.defaults().withoutExpiry());
    }
    shown.put(change.number(), new Shown(end, 0));
  }

  /** GitHub itself sees that the commits of a pull request are on the branch, and closes it. */
  private boolean isMerged() {
    return queue
            .call(
                MergeQueueServiceGrpc.getGetQueueMethod(),
                GetQueueRequest.newBuilder().setQueue(queue.name()).build())
            .getSettings()
            .getMethod()
        == MergeMethod.MERGE;
  }

  private static String comment(QueuedChange change) {
    if (change.state() == ChangeState.LANDED) {
      return "Landed as " + change.landedAs() + ".";
    }
    return (change.state() == ChangeState.DROPPED
            ? "This had landed, and is gone."
            : "This did not land.")
        + " The reason:\n\n```\n"
        + change.reason().replace("```", "'''")
        + "\n```\n\nRemove the label and add it again to try once more.";
  }
}
