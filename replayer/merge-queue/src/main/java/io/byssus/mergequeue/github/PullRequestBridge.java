package io.byssus.mergequeue.github;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.MergeQueueClient;
import io.byssus.client.mergequeue.ChangeState;
import io.byssus.client.mergequeue.NewChange;
import io.byssus.client.mergequeue.QueueStatus;
import io.byssus.client.mergequeue.QueuedChange;
import io.byssus.mergequeue.state.ChangeFields;
import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.config.HostPort;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Lets pull requests land through a queue: a label enqueues the commit that the pull request has at
 * that moment, and no later one. Each gets a status while it waits, and a comment when it has
 * ended. Keeps nothing itself: it may be started again at any time.
 */
public final class PullRequestBridge implements AutoCloseable {
  private static final Duration RETRY_DELAY = Duration.ofSeconds(10);
  private static final long CATCH_UP_NANOS = TimeUnit.MINUTES.toNanos(10);

  /** GitHub counts whole seconds. */
  private static final Duration SAME_MOMENT = Duration.ofSeconds(1);

  /** So long a webhook may be under way, and so much may clocks differ. */
  private static final Duration UNDER_WAY = Duration.ofMinutes(1);

  private final MergeQueueClient queue;
  private final PullRequestReports reports;
  private final GitHubApi github;
  private final Settings settings;
  private final Consumer<String> log;
  private final ServiceLoop follower = ServiceLoop.named("pull-requests").build(this::follow);
  private WebhookListener listener;
  private long caughtUpAt = System.nanoTime() - CATCH_UP_NANOS;

  /**
   * What it connects.
   *
   * @param queue the queue's name
   * @param repository at GitHub, as in {@code owner/name}
   * @param label what enqueues a pull request
   * @param api where GitHub's API is
   * @param token for it
   * @param secret with which GitHub signs webhooks
   */
  public record Settings(
      String queue, String repository, String label, URI api, String token, String secret) {}

  /**
   * A bridge that does nothing yet.
   *
   * @param log gets a line for each thing that it does
   */
  public PullRequestBridge(ByssusClient client, Settings settings, Consumer<String> log) {
    this.queue = client.mergeQueue(settings.queue());
    this.github = new GitHubApi(settings.api(), settings.repository(), settings.token());
    this.settings = settings;
    this.reports = new PullRequestReports(client, settings.queue(), github, source(""), log);
    this.log = log;
  }

  /**
   * Begins.
   *
   * @return the port on which it listens
   */
  public int start(HostPort listen) throws IOException {
    listener = WebhookListener.start(listen, settings.secret(), this::take);
    follower.start();
    return listener.port();
  }

  private String source(Object pullRequest) {
    return "github:" + settings.repository() + "#" + pullRequest;
  }

  // ---- what webhooks bring

  private void take(Webhook event) {
    if (!event.repository().equalsIgnoreCase(settings.repository())) {
      return;
    }
    PullRequest request = event.request();
    switch (event.action()) {
      case "labeled" -> {
        if (event.label().equals(settings.label())) {
          try {
            enqueue(request);
          } catch (GitHubException e) {
            throw new IllegalStateException(e.getMessage(), e);
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        }
      }
      case "unlabeled" -> {
        if (event.label().equals(settings.label())) {
          withdraw(request.number(), "", "lost its label");
        }
      }
      // Nobody has asked for the new commits to land.
      case "synchronize" -> withdraw(request.number(), request.commit(), "has new commits");
      case "closed" -> withdraw(request.number(), "", "was closed");
      default -> {}
    }
  }

  private void enqueue(PullRequest request) throws GitHubException, InterruptedException {
    QueueStatus status = queue.status();
    if (status.branch().isEmpty()) {
      throw new IllegalStateException(
          "the queue's definition is not in use yet; send this delivery again");
    }
    if (!request.base().equals(status.branch())) {
      log.accept(
          "pull request "
              + request.number()
              + " is for "
              + request.base()
              + ", and the queue lands on "
              + status.branch());
      return;
    }
    QueuedChange change =
        queue.enqueue(
            new NewChange(
                request.commit(),
                ChangeFields.cut(request.title() + " (#" + request.number() + ")"),
                ChangeFields.cut(request.author()),
                needed(request, status.waiting()),
                0,
                source(request.number())));
    log.accept("pull request " + request.number() + " is change #" + change.number());
  }

  /** The nearest change that waits and whose head is under that of the pull request; 0: none. */
  private long needed(PullRequest request, List<QueuedChange> waiting)
      throws GitHubException, InterruptedException {
    Map<String, Long> heads = new HashMap<>();
    waiting.forEach(change -> heads.put(change.commit(), change.number()));
    heads.remove(request.commit());
    long needed = 0;
    for (String commit : heads.isEmpty() ? List.<String>of() : github.commits(request.number())) {
      needed = heads.getOrDefault(commit, needed);
    }
    return needed;
  }

  /**
   * @param but the commit that may stay
   */
  private void withdraw(long pullRequest, String but, String why) {
    for (QueuedChange change : queue.status().waiting()) {
      if (change.source().equals(source(pullRequest)) && !change.commit().equals(but)) {
        queue.cancel(change.number());
        log.accept("pull request " + pullRequest + " leaves the queue: it " + why);
      }
    }
  }

  // ---- what nobody brings

  private void follow() throws InterruptedException {
    try {
      for (QueueStatus status = queue.status(); follower.isOpen(); status = queue.await(status)) {
        reports.report(status);
        if (System.nanoTime() - caughtUpAt >= CATCH_UP_NANOS && !status.branch().isEmpty()) {
          catchUp(status);
          caughtUpAt = System.nanoTime();
        }
      }
    } catch (GitHubException | ByssusClientException e) {
      log.accept(e.getMessage());
      follower.pause(RETRY_DELAY);
    }
  }

  /**
   * Finds out what was missed: GitHub sends each webhook once, whether somebody listens or not.
   *
   * @param status older than what GitHub is asked for here
   */
  private void catchUp(QueueStatus status) throws GitHubException, InterruptedException {
    Map<String, PullRequest> labelled = new HashMap<>();
    for (PullRequest request : github.open()) {
      if (request.labels().contains(settings.label())) {
        labelled.put(source(request.number()), request);
      }
    }
    for (QueuedChange change : status.waiting()) {
      PullRequest request = labelled.get(change.source());
      if (change.source().startsWith(source(""))
          && (request == null || !request.commit().equals(change.commit()))) {
        queue.cancel(change.number());
        log.accept(
            change.source()
                + " leaves the queue: it was closed, lost its label or has new commits");
      }
    }
    for (PullRequest request : labelled.values()) {
      if (request.base().equals(status.branch())) {
        catchUp(request, status);
      }
    }
  }

  private void catchUp(PullRequest request, QueueStatus status)
      throws GitHubException, InterruptedException {
    Optional<QueuedChange> last =
        Stream.concat(status.waiting().stream(), status.ended().stream())
            .filter(change -> change.source().equals(source(request.number())))
            .max(Comparator.comparingLong(QueuedChange::number));
    if (last.isPresent() && last.get().state() == ChangeState.WAITING) {
      return;
    }
    Optional<Instant> labelled = github.labelled(request.number(), settings.label());
    if (labelled.isEmpty()
        || last.filter(c -> !labelled.get().isAfter(c.enqueued().plus(UNDER_WAY))).isPresent()) {
      return;
    }
    if (!request.updated().isAfter(labelled.get().plus(SAME_MOMENT))) {
      enqueue(request); // nothing has happened to it since, so these are the commits
    } else if (labelled.get().isBefore(Instant.now().minus(UNDER_WAY))) {
      github.removeLabel(request.number(), settings.label());
      github.comment(
          request.number(),
          "The label '"
              + settings.label()
              + "' was set while the merge queue did not listen, and nobody knows on which commits."
              + " Look at them, and set it again.");
      log.accept("pull request " + request.number() + " has to be labelled again");
    }
  }

  @Override
  public void close() {
    follower.close();
    if (listener != null) {
      listener.close();
    }
  }
}
