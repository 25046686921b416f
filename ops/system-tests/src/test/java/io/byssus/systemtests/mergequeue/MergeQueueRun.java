package io.byssus.systemtests.mergequeue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.cli.ByssusMain;
import io.byssus.cli.text.MergeQueueText;
import io.byssus.client.ByssusClient;
import io.byssus.client.MergeQueueClient;
import io.byssus.client.mergequeue.ChangeState;
import io.byssus.client.mergequeue.NewChange;
import io.byssus.client.mergequeue.QueueStatus;
import io.byssus.client.mergequeue.QueuedChange;
import io.byssus.cluster.NodeRole;
import io.byssus.demo.MergeQueueProject;
import io.byssus.demo.MergeQueueProject.Kind;
import io.byssus.demo.MergeQueueProject.Proposal;
import io.byssus.demo.QueueWorkers;
import io.byssus.mergequeue.history.BranchAudit;
import io.byssus.mergequeue.history.Landing;
import io.byssus.mergequeue.history.LandingText;
import io.byssus.mergequeue.history.QueueHistory;
import io.byssus.mergequeue.state.MergeQueueState;
import io.byssus.mergequeue.state.QueueStateMachine;
import io.byssus.mergequeue.worker.AuditedRepository;
import io.byssus.proto.mergequeue.v1.GetQueueRequest;
import io.byssus.proto.mergequeue.v1.GetQueueResponse;
import io.byssus.proto.mergequeue.v1.MergeQueueServiceGrpc;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.faults.RandomKills;
import io.byssus.systemtests.faults.Strike;
import io.byssus.systemtests.faults.Victim;
import io.byssus.testkit.Program;
import io.byssus.testkit.Seed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** One run: changes come in and land while processes are killed and others push by hand. */
final class MergeQueueRun {
  private static final String QUEUE = "project";
  private static final int WORKERS = 2;
  private static final int CHECKS = 2;

  private final TestCluster cluster;
  private final Map<Victim, Integer> kills;
  private final Seed seed;
  private final Duration limit;
  private final int pushes;
  private final MergeQueueProject project;

  MergeQueueRun(
      TestCluster cluster,
      int changes,
      int pushes,
      Map<Victim, Integer> kills,
      Seed seed,
      Duration limit)
      throws Exception {
    Program.GIT.require();
    this.cluster = cluster;
    this.kills = kills;
    this.seed = seed;
    this.limit = limit;
    this.pushes = pushes;
    this.project =
        MergeQueueProject.create(cluster.directory().resolve("project.git"), kinds(changes));
  }

  private List<Kind> kinds(int changes) {
    RandomGenerator random = seed.part(1).random();
    List<Kind> kinds = new ArrayList<>();
    for (int i = 0; i < changes; i++) {
      kinds.add(random.nextInt(2) == 0 ? Kind.PLAIN : Kind.values()[random.nextInt(5)]);
    }
    return kinds;
  }

  /** Returns how many commits the audit has looked at. */
  int run() throws Exception {
    String endpoints = String.join(",", cluster.processes().addresses(NodeRole.DISPATCHER));
    ExecutorService people = Executors.newSingleThreadExecutor();
    try (ByssusClient client = cluster.client().adminDeadline(limit).build();
        QueueWorkers workers =
            new QueueWorkers(
                ByssusMain.class.getName(),
                endpoints,
                QUEUE,
                cluster.directory(),
                WORKERS,
                CHECKS)) {
      client.definitions().apply(project.definition(QUEUE));
      MergeQueueClient queue = client.mergeQueue(QUEUE);
      // If Kafka were killed before the queue runs, asking for the progress would block its
      // restart.
      queue.status();
      workers.startAll();
      Future<Void> enqueuing = people.submit(() -> enqueue(queue));
      RandomKills.of(kills, Map.of(Victim.WORKER, choice -> kill(workers, choice)), seed.part(2))
          .run(cluster, () -> queue.status().ended().size() + " changes");
      enqueuing.get();
      compare(awaitEnd(queue, workers));
      replay(queue);
      return audit(queue);
    } finally {
      people.shutdownNow();
    }
  }

  private static Strike.Outage kill(QueueWorkers workers, int choice) {
    int worker = choice % workers.count();
    return new Strike.Outage(workers.kill(worker), () -> workers.start(worker));
  }

  private Void enqueue(MergeQueueClient queue) throws Exception {
    // What was pushed before the queue has seen the branch is none of its business.
    for (QueueStatus status = queue.status(); status.tip().isEmpty(); ) {
      status = queue.await(status);
    }
    int number = 0;
    int pushed = 0;
    List<Proposal> proposals = project.proposals();
    for (Proposal change : proposals) {
      queue.enqueue(NewChange.of(change.commit(), change.title(), change.author()));
      number++;
      if (pushed < pushes && number == proposals.size() * (pushed + 1) / (pushes + 1)) {
        pushed++;
        pushByHand(number);
      }
    }
    return null;
  }

  /** Somebody else may have pushed in the same moment. */
  private void pushByHand(int number) throws Exception {
    for (int attempt = 1; ; attempt++) {
      try {
        project.pushByHand(number * 100 + attempt);
        return;
      } catch (java.io.IOException e) {
        if (attempt == 20) {
          throw e;
        }
      }
    }
  }

  private QueueStatus awaitEnd(MergeQueueClient queue, QueueWorkers workers) {
    long end = System.nanoTime() + limit.toNanos();
    QueueStatus status = queue.status();
    while (!status.waiting().isEmpty()) {
      assertTrue(
          System.nanoTime() - end < 0,
          String.join("\n", MergeQueueText.lines(status, 5)) + "\n" + workers.logTails(20));
      status = queue.await(status);
    }
    return status;
  }

  private void compare(QueueStatus status) {
    assertEquals(project.proposals().size(), status.ended().size());
    for (QueuedChange change : status.ended()) {
      Proposal proposal = project.proposals().get((int) change.number() - 1);
      assertEquals(
          proposal.lands(),
          change.state() == ChangeState.LANDED,
          () -> proposal + " is " + MergeQueueText.line(change));
    }
  }

  /** Folded anew, one by one, the events come to the same state. */
  private static void replay(MergeQueueClient queue) {
    QueueStateMachine machine = new QueueStateMachine(new MergeQueueState());
    long next = 0;
    GetQueueResponse live;
    do {
      next =
          QueueHistory.read(
              queue, next, event -> machine.apply(event.getEvent(), event.getTimeMs()));
      live =
          queue.call(
              MergeQueueServiceGrpc.getGetQueueMethod(),
              GetQueueRequest.newBuilder().setQueue(QUEUE).build());
    } while (live.getNextOffset() != next);
    assertEquals(live.getDigest(), machine.state().digest());
  }

  private int audit(MergeQueueClient queue) throws Exception {
    BranchAudit audit = new BranchAudit();
    QueueHistory.read(queue, 0, audit::add);
    List<Landing> landings =
        audit.run(
            AuditedRepository.open(cluster.directory().resolve("audit"), QUEUE, audit.settings()));
    for (Landing landing : landings) {
      assertEquals(List.of(), landing.problems(), () -> "" + LandingText.lines(landing));
      assertBuilds(landing.commit());
    }
    assertEquals(pushes, landings.stream().filter(each -> !each.byHand().isEmpty()).count());
    System.out.println(LandingText.summary(landings));
    return landings.size();
  }

  private void assertBuilds(String commit) throws Exception {
    Path worktree = cluster.directory().resolve("built");
    MergeQueueProject.git(
        project.repository(),
        "",
        "worktree",
        "add",
        "--quiet",
        "--detach",
        worktree.toString(),
        commit);
    Process check =
        new ProcessBuilder("sh", "check.sh").directory(worktree.toFile()).inheritIO().start();
    assertTrue(check.waitFor(limit.toSeconds(), TimeUnit.SECONDS));
    assertEquals(0, check.exitValue(), "the branch does not build at " + commit);
    MergeQueueProject.git(
        project.repository(), "", "worktree", "remove", "--force", worktree.toString());
  }
}
