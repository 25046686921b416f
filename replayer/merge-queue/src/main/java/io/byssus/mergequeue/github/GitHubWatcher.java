package io.byssus.mergequeue.github;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.MergeQueueClient;
import io.byssus.client.mergequeue.QueuedChange;
import io.byssus.mergequeue.worker.CheckMemory;
import io.byssus.proto.mergequeue.v1.CheckSettings;
import io.byssus.proto.mergequeue.v1.QueueSettings;
import io.byssus.runtime.ServiceLoop;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.function.Consumer;

/**
 * Decides which pull requests and check runs to fetch. Webhooks are only hints: GitHub delivers
 * them late, out of order, twice or never. A periodic poll finds what they miss.
 */
final class GitHubWatcher implements AutoCloseable {
  private static final int MAX_PENDING_WEBHOOKS = 10_000;

  /** Waiting pull requests are fetched at every tenth poll, to notice revoked permissions. */
  private static final int POLLS_PER_FULL_CHECK = 10;

  private final BlockingQueue<Webhook> webhooks = new ArrayBlockingQueue<>(MAX_PENDING_WEBHOOKS);
  private final MergeQueueClient queue;
  private final GitHubApi github;
  private final PullRequestReconciler reconciler;
  private final CheckRunReporter checkRuns;
  private final PullRequestBridge.Settings settings;
  private final Retries<Object> retries;
  private final Consumer<String> log;
  private final ServiceLoop loop;

  /** The pull requests to reconcile, each with its newest webhook that is not verified yet. */
  private final Map<Long, Optional<PullRequest>> pendingRequests = new LinkedHashMap<>();

  private final Set<CommitCheck> pendingChecks = new LinkedHashSet<>();
  private Map<Long, Instant> lastUpdates = Map.of();
  private String repositoryName;
  private long nextPollNanos = System.nanoTime();
  private long polls;

  private record CommitCheck(String commit, String check) {}

  GitHubWatcher(
      ByssusClient client,
      GitHubApi github,
      BridgeStore store,
      PullRequestBridge.Settings settings,
      Consumer<String> log) {
    this.queue = client.mergeQueue(settings.queue());
    this.github = github;
    this.reconciler = new PullRequestReconciler(queue, github, store, settings, log);
    this.checkRuns = new CheckRunReporter(github, store, new CheckMemory(client, settings.queue()));
    this.settings = settings;
    this.retries = new Retries<>(settings.timing().retryDelay(), log);
    this.log = log;
    this.repositoryName = settings.repository();
    this.loop =
        ServiceLoop.named("github-watcher")
            .interval(settings.timing().retryDelay())
            .build(this::step);
  }

  void start() {
    loop.start();
  }

  /** Accepts a webhook from any thread; false if too many are pending. */
  boolean offer(Webhook webhook) {
    boolean accepted = webhooks.offer(webhook);
    loop.wakeUp();
    return accepted;
  }

  private void step() throws InterruptedException {
    try {
      QueueSettings queueSettings = PullRequestBridge.queueSettings(queue);
      if (queueSettings.getBranch().isEmpty()) {
        return;
      }
      List<String> checks =
          queueSettings.getChecksList().stream()
              .filter(check -> check.getCommand().isEmpty())
              .map(CheckSettings::getName)
              .toList();
      if (System.nanoTime() - nextPollNanos >= 0) {
        retries.attempt("pull requests", this::pollPullRequests);
        retries.attempt("check runs", () -> pollCandidates(checks));
        nextPollNanos = System.nanoTime() + settings.timing().pollInterval().toNanos();
      }
      takeWebhooks(checks);
      for (long number : List.copyOf(pendingRequests.keySet())) {
        reconcile(number);
      }
      for (CommitCheck each : List.copyOf(pendingChecks)) {
        if (retries.attempt(each, () -> checkRuns.report(each.commit(), each.check()))) {
          pendingChecks.remove(each);
        }
      }
    } catch (ByssusClientException e) {
      log.accept(e.getMessage());
    }
  }

  private void takeWebhooks(List<String> checks) {
    for (Webhook webhook = webhooks.poll(); webhook != null; webhook = webhooks.poll()) {
      if (!webhook.repository().equalsIgnoreCase(repositoryName)) {
        continue;
      }
      if (webhook instanceof Webhook.OfCheckRun run && checks.contains(run.name())) {
        pendingChecks.add(new CommitCheck(run.commit(), run.name()));
      } else if (webhook instanceof Webhook.OfPullRequest event) {
        PullRequest request = event.request();
        reconciler.note(event);
        retries.reset(request.number());
        pendingRequests.merge(
            request.number(),
            Optional.of(request),
            (old, next) -> old.filter(o -> o.updated().isAfter(request.updated())).or(() -> next));
      }
    }
  }

  private void reconcile(long number) throws InterruptedException {
    if (!retries.attempt(number, () -> reconciler.reconcile(number))) {
      pendingRequests.get(number).ifPresent(reconciler::withdrawUnverified);
    } else if (!reconciler.awaitsWebhook(number)) {
      pendingRequests.remove(number);
      return;
    }
    pendingRequests.put(number, Optional.empty());
  }

  /** Marks the pull requests that may differ from the queue since the previous poll. */
  private void pollPullRequests() throws GitHubException, InterruptedException {
    repositoryName = github.repositoryName();
    Map<Long, Instant> updates = new HashMap<>();
    for (PullRequest request : github.open()) {
      if (request.hasLabel(settings.label())) {
        updates.put(request.number(), request.updated());
        if (!request.updated().equals(lastUpdates.get(request.number()))) {
          retries.reset(request.number());
          pendingRequests.putIfAbsent(request.number(), Optional.empty());
        }
      }
    }
    boolean full = polls++ % POLLS_PER_FULL_CHECK == 0;
    for (QueuedChange change : queue.status().waiting()) {
      settings
          .pullRequestOf(change)
          .filter(number -> full || !updates.containsKey(number))
          .ifPresent(
              number -> {
                retries.reset(number);
                pendingRequests.putIfAbsent(number, Optional.empty());
              });
    }
    lastUpdates = updates;
  }

  private void pollCandidates(List<String> checks) throws GitHubException, InterruptedException {
    if (!checks.isEmpty() && !queue.status().waiting().isEmpty()) {
      for (String commit : github.branchHeads("byssus/" + settings.queue() + "/")) {
        checks.forEach(check -> pendingChecks.add(new CommitCheck(commit, check)));
      }
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
