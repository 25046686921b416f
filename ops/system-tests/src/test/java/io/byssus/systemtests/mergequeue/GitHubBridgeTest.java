package io.byssus.systemtests.mergequeue;

import static io.byssus.systemtests.mergequeue.BridgedQueue.POLLING;
import static io.byssus.systemtests.mergequeue.BridgedQueue.TIMEOUT;
import static io.byssus.systemtests.mergequeue.BridgedQueue.WEBHOOKS;
import static io.byssus.systemtests.mergequeue.FakeRepository.TRIAGER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.mergequeue.ChangeState;
import io.byssus.cluster.LocalCluster;
import io.byssus.cluster.LocalClusterConfig;
import io.byssus.demo.MergeQueueProject;
import io.byssus.demo.MergeQueueProject.Kind;
import io.byssus.demo.MergeQueueProject.Proposal;
import io.byssus.mergequeue.worker.CheckIsolation;
import io.byssus.mergequeue.worker.QueueWorker;
import io.byssus.systemtests.mergequeue.FakeRepository.Delivery;
import io.byssus.testkit.Program;
import io.byssus.testkit.RandomRuns;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The GitHub bridge, between a real queue and a stand-in for GitHub. */
@Tag("slow")
final class GitHubBridgeTest {
  @TempDir private static Path folder;
  private static LocalCluster cluster;
  private static ByssusClient client;

  @BeforeAll
  static void start() throws Exception {
    Program.GIT.require();
    cluster =
        LocalCluster.start(
            new LocalClusterConfig(
                folder.resolve("cluster"), OptionalInt.of(1), OptionalInt.of(2), 0));
    client = ByssusClient.connect(cluster.endpoint());
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      client.close();
      cluster.close();
    }
  }

  private static MergeQueueProject project(String name, Kind... kinds) throws Exception {
    return MergeQueueProject.create(folder.resolve(name + ".git"), List.of(kinds));
  }

  /** A queue that has no worker, so that its changes keep waiting. */
  private static BridgedQueue idleQueue(String name) throws Exception {
    return new BridgedQueue(client, name, project(name).definition(name), folder);
  }

  private static QueueWorker worker(String queue) throws Exception {
    QueueWorker worker =
        new QueueWorker(
            client,
            queue,
            "worker",
            2,
            folder.resolve(queue + "-worker"),
            CheckIsolation.NONE,
            Optional.empty(),
            line -> {});
    worker.start();
    return worker;
  }

  private static String commit(int number) {
    return "%040x".formatted(number);
  }

  @Test
  void labelledPullRequestsLandAndGetTheirResults() throws Exception {
    MergeQueueProject project = project("pulls", Kind.PLAIN, Kind.BROKEN, Kind.PLAIN);
    List<String> heads = project.proposals().stream().map(Proposal::commit).toList();
    try (var bridged = new BridgedQueue(client, "pulls", project.definition("pulls"), folder)) {
      FakeRepository repository = bridged.repository;
      bridged.start(WEBHOOKS);
      Delivery first = repository.propose(1, heads.get(0));
      assertEquals(401, bridged.deliver("a guess", first));
      assertEquals(400, bridged.deliver(FakeGitHub.SECRET, new Delivery("pull_request", "{")));
      bridged.deliver(first);
      bridged.awaitWaiting(1);
      Delivery second = repository.propose(2, heads.get(1));
      String form = "payload=" + URLEncoder.encode(second.body(), StandardCharsets.UTF_8);
      bridged.deliver(new Delivery(second.type(), form));
      bridged.awaitWaiting(1, 2);
      bridged.deliver(repository.propose(3, heads.get(2)));
      bridged.awaitWaiting(1, 2, 3);
      bridged.deliver(repository.push(3, heads.get(0)));
      assertEquals(ChangeState.WITHDRAWN, bridged.queue.awaitEnd(3, TIMEOUT).state());
      try (QueueWorker worker = worker("pulls")) {
        String landed = bridged.queue.awaitEnd(1, TIMEOUT).landedAs();
        assertEquals(ChangeState.EVICTED, bridged.queue.awaitEnd(2, TIMEOUT).state());
        bridged.awaitWrite("/statuses/" + heads.get(0), "\"success\"");
        bridged.awaitWrite("/issues/1/comments", landed);
        bridged.awaitWrite("/statuses/" + heads.get(1), "\"failure\"");
        bridged.awaitWrite("/issues/2/comments", "is not defined");
        bridged.awaitWrite("/issues/3/comments", "has new commits");
      }
      assertEquals(1, bridged.writes("/statuses/" + heads.get(1), "\"pending\""));
    }
  }

  @Test
  void labelsAddedWhileTheBridgeWasDownAreFound() throws Exception {
    MergeQueueProject project = project("missed", Kind.PLAIN, Kind.PLAIN, Kind.PLAIN);
    List<String> heads = project.proposals().stream().map(Proposal::commit).toList();
    String definition = project.definition("missed").replace("  depth: 12\n", "  method: squash\n");
    try (var bridged = new BridgedQueue(client, "missed", definition, folder);
        QueueWorker worker = worker("missed")) {
      bridged.repository.propose(1, heads.get(0));
      bridged.repository.propose(2, heads.get(1));
      bridged.repository.propose(3, commit(1));
      bridged.repository.push(3, heads.get(2));
      bridged.github.refusals.put("/statuses/" + heads.get(0), 422);
      bridged.github.refusals.put("/issues/1/comments", 404);
      bridged.start(POLLING);
      bridged.awaitWrite("DELETE /issues/3/labels/Merge", "");
      bridged.awaitWrite("/issues/3/comments", "add the label again");
      bridged.awaitWrite("PATCH /pulls/1", "closed");
      bridged.awaitWrite("PATCH /pulls/2", "closed");
      bridged.awaitWrite("/issues/2/comments", "Landed as");
      assertEquals(2, bridged.changes().size());

      bridged.awaitLog("404 for POST");
      bridged.github.refusals.clear();
      bridged.awaitWrite("/issues/1/comments", "Landed as");
      assertEquals(1, bridged.writes("PATCH /pulls/1", ""));
    }
  }

  @Test
  void onlyTheCurrentStateOfAPullRequestCounts() throws Exception {
    try (BridgedQueue bridged = idleQueue("state")) {
      FakeRepository repository = bridged.repository;
      bridged.start(WEBHOOKS, "robot[bot]");
      bridged.deliver(repository.propose(1, commit(1)));
      bridged.awaitWaiting(1);
      bridged.queue.cancel(1);
      bridged.stop();

      // Each label's webhook arrives after the event that revokes it.
      List<Delivery> late =
          List.of(2, 3, 4, 5, 6).stream().map(n -> repository.propose(n, commit(n))).toList();
      repository.unlabel(2);
      repository.edit(3, "author", "closed", pull -> pull.open = false);
      repository.edit(4, "author", "converted_to_draft", pull -> pull.draft = true);
      repository.edit(5, "author", "edited", pull -> pull.base = "release");
      repository.push(6, commit(60));
      List.of(7, 8, 9).forEach(n -> repository.push(n, commit(n)));
      bridged.start(WEBHOOKS, "robot[bot]");
      bridged.deliver(late.toArray(Delivery[]::new));
      bridged.deliver(
          repository.edit(1, "author", "edited", pull -> {}),
          repository.label(7, TRIAGER),
          repository.label(8, "stranger[bot]"),
          repository.label(9, "robot[bot]"));
      bridged.awaitWaiting(9);
      bridged.awaitWrite("/issues/6/comments", "add the label again");
      bridged.awaitWrite("/issues/7/comments", "triager, who does not have write permission");
      bridged.awaitWrite("DELETE /issues/8/labels", "");
      assertEquals(2, bridged.changes().size());
      assertEquals(0, bridged.writes("/issues/5/", ""), "it may belong to another queue");

      bridged.deliver(repository.edit(4, "author", "ready_for_review", pull -> pull.draft = false));
      bridged.awaitWaiting(4, 9);
    }
  }

  @Test
  void aPullRequestIsWithdrawnWhenAConditionEndsEvenWithoutAWebhook() throws Exception {
    try (BridgedQueue bridged = idleQueue("ends")) {
      FakeRepository repository = bridged.repository;
      repository.setPermission("leaver", "admin");
      List.of(1, 2, 3, 4, 5, 6).forEach(n -> repository.propose(n, commit(n)));
      repository.push(7, commit(7));
      repository.label(7, "leaver");
      bridged.start(POLLING);
      bridged.awaitWaiting(1, 2, 3, 4, 5, 6, 7);
      repository.unlabel(2);
      repository.edit(3, "author", "closed", pull -> pull.open = false);
      repository.edit(4, "author", "converted_to_draft", pull -> pull.draft = true);
      repository.edit(5, "author", "edited", pull -> pull.base = "fix-🐛");
      repository.push(6, commit(60));
      repository.setPermission("leaver", "none");
      bridged.awaitWaiting(1);
      bridged.awaitWrite("/statuses/" + commit(5), "the base branch is fix-,");
      bridged.awaitWrite("/issues/7/comments", "does not have write permission");
    }
  }

  @Test
  void theBridgeSurvivesRateLimitsANewTokenAndARename() throws Exception {
    try (BridgedQueue bridged = idleQueue("limits")) {
      FakeRepository repository = bridged.repository;
      bridged.start(POLLING);
      bridged.deliver(repository.propose(1, commit(1)));
      bridged.awaitWaiting(1);
      BridgedQueue.await().until(() -> bridged.github.unchanged.get() > 3);
      bridged.github.limit(2);
      bridged.awaitLog("rate limit is reached");
      bridged.deliver(repository.propose(2, commit(2)));
      bridged.awaitWaiting(1, 2);
      assertFalse(bridged.github.isPaused());

      bridged.github.token = "the-next-token";
      bridged.awaitLog("put a valid token into");
      bridged.deliver(repository.edit(1, "author", "closed", pull -> pull.open = false));
      bridged.awaitWaiting(2);
      repository.name = "acme/renamed";
      Files.writeString(bridged.tokenFile, bridged.github.token);
      bridged.awaitWrite("/issues/1/comments", "was closed");
      bridged.deliver(repository.propose(3, commit(3)));
      bridged.awaitWrite("/statuses/" + commit(3), "pending");
    }
  }

  @Test
  void aWithdrawalDoesNotNeedTheStore() throws Exception {
    try (BridgedQueue bridged = idleQueue("no-store")) {
      FakeRepository repository = bridged.repository;
      bridged.start(WEBHOOKS);
      bridged.deliver(repository.propose(1, commit(1)));
      bridged.awaitWaiting(1);
      client.admin().deleteNamespace("no-store-checks");
      bridged.deliver(repository.propose(2, commit(2)), repository.unlabel(1));
      BridgedQueue.await().until(() -> !bridged.waiting().containsKey(1));
    }
  }

  @Test
  void checkRunsAreResultsFromOutside() throws Exception {
    MergeQueueProject project = project("runs", Kind.PLAIN, Kind.PLAIN);
    String definition =
        project
            .definition("runs")
            .replace("{name: build, command: sh check.sh, timeout: 1m}", "{name: unit tests}");
    try (var bridged = new BridgedQueue(client, "runs", definition, folder);
        QueueWorker worker = worker("runs")) {
      FakeRepository repository = bridged.repository;
      bridged.start(WEBHOOKS);
      bridged.deliver(repository.propose(1, project.proposals().get(0).commit()));
      String landed = awaitBranch(project, ref -> true);
      bridged.deliver(
          repository.runWorkflow(landed, "first", "another check", "failure"),
          repository.runWorkflow(landed, "first", "unit tests", "success"));
      assertEquals(landed, bridged.queue.awaitEnd(1, TIMEOUT).landedAs());

      bridged.deliver(repository.propose(2, project.proposals().get(1).commit()));
      String fails = awaitBranch(project, ref -> !ref.endsWith(landed));
      // Two workflows have a job of this name, and the one that fails is created late.
      long quick = repository.startWorkflow(fails, "first");
      long slow = repository.startWorkflow(fails, "first");
      deliverAndAwaitRead(bridged, repository.finishWorkflow(quick, "unit tests", "success"));
      bridged.deliver(repository.finishWorkflow(slow, "unit tests", "skipped"));
      awaitBranch(project, ref -> ref.endsWith(".1.2 " + fails));
      awaitBranch(project, ref -> ref.endsWith(".1.2 " + landed));

      // Polls find the old runs again, but only new ones decide the retry.
      repository.candidates = () -> List.of(landed, fails);
      bridged.start(POLLING);
      repository.runWorkflow(landed, "retry", "unit tests", "success");
      repository.runWorkflow(fails, "retry", "unit tests", "timed_out");
      String reason = bridged.queue.awaitEnd(2, TIMEOUT).reason();
      assertTrue(reason.contains("timed_out"), reason);
    }
  }

  private static void deliverAndAwaitRead(BridgedQueue bridged, Delivery delivery)
      throws Exception {
    long reads = bridged.repository.checkRunReads.get();
    bridged.deliver(delivery);
    BridgedQueue.await().until(() -> bridged.repository.checkRunReads.get() > reads);
  }

  /** The commit of the first candidate branch whose "name commit" matches. */
  private static String awaitBranch(MergeQueueProject project, Predicate<String> matches) {
    return BridgedQueue.await()
        .until(
            () ->
                MergeQueueProject.git(
                        project.repository(),
                        "",
                        "for-each-ref",
                        "--format=%(refname) %(objectname)",
                        "refs/heads/byssus/")
                    .lines()
                    .filter(matches)
                    .map(ref -> ref.substring(ref.indexOf(' ') + 1))
                    .findFirst()
                    .orElse(""),
            found -> !found.isEmpty());
  }

  @Test
  @Tag("random")
  void reorderedRepeatedAndLostWebhooksEnqueueNothingUnapproved() {
    RandomRuns.of("GitHubBridgeTest", 1, 10)
        .run(
            seed -> {
              try (BridgedQueue bridged = idleQueue("random-" + Long.toHexString(seed.value()))) {
                new ReorderedWebhooks(bridged, seed.random()).run();
              }
            });
  }
}
