package io.byssus.demo;

import io.byssus.cli.text.MergeQueueText;
import io.byssus.client.ByssusClient;
import io.byssus.client.MergeQueueClient;
import io.byssus.client.mergequeue.ChangeState;
import io.byssus.client.mergequeue.NewChange;
import io.byssus.client.mergequeue.QueueStatus;
import io.byssus.client.mergequeue.QueuedChange;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import io.byssus.demo.MergeQueueProject.Kind;
import io.byssus.demo.MergeQueueProject.Proposal;
import io.byssus.mergequeue.history.BranchAudit;
import io.byssus.mergequeue.history.Landing;
import io.byssus.mergequeue.history.LandingText;
import io.byssus.mergequeue.history.QueueHistory;
import io.byssus.mergequeue.worker.AuditedRepository;
import io.byssus.mergequeue.worker.GitException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The demo of merge queues: 60 changes of several authors land on a real git repository, but for
 * those that do not fit or break it, while a worker is killed. It either runs to its end or throws
 * what was not so.
 */
public final class MergeQueueDemo {
  /** How many steps it has. */
  public static final int STEPS = 4;

  private static final String QUEUE = "project";
  private static final int CHANGES = 60;
  private static final int SERVERS = 2;
  private static final int WORKERS = 2;
  private static final int CHECKS = 3;
  private static final int LOG_LINES = 25;
  private static final int SHOWN = 12;

  private final DemoScreen screen;
  private final String main;
  private final DemoCluster throwAway;

  /**
   * A demo.
   *
   * @param main the main class that runs the roles
   * @param temporary where temporary files go
   */
  public MergeQueueDemo(DemoScreen screen, String main, Path temporary) {
    this.screen = screen;
    this.main = main;
    this.throwAway = new DemoCluster(screen, main, temporary);
  }

  /**
   * Runs it. All processes have ended and all files are removed when this returns, and also when
   * the JVM is asked to end before.
   *
   * @throws CheckFailed where something that the demo shows is not so
   */
  public void run() throws IOException, InterruptedException {
    try {
      throwAway.run(usual -> DemoCluster.withReplayers(usual, SERVERS, 1), this::steps);
    } catch (GitException e) {
      throw new CheckFailed(e.getMessage(), e);
    }
  }

  private static List<Kind> kinds() {
    List<Kind> kinds = new ArrayList<>();
    for (int i = 0; i < CHANGES; i++) {
      kinds.add(
          switch (i % 20) {
            case 3, 8 -> Kind.CONFLICT;
            case 5, 14 -> Kind.CLASH;
            case 11 -> i < 20 ? Kind.FLAKY : Kind.PLAIN;
            case 17 -> Kind.BROKEN;
            default -> Kind.PLAIN;
          });
    }
    return kinds;
  }

  private void steps(ClusterProcesses cluster, Path folder)
      throws IOException, InterruptedException, GitException {
    long begin = System.nanoTime();
    screen.step("Start a cluster, and create a git repository with " + CHANGES + " changes");
    new StartStep(screen).start(cluster, SERVERS);
    MergeQueueProject project = MergeQueueProject.create(folder.resolve("project.git"), kinds());
    String endpoint = String.join(",", cluster.addresses(NodeRole.DISPATCHER));
    try (ByssusClient client = Patience.client(cluster.addresses(NodeRole.DISPATCHER));
        QueueWorkers workers = new QueueWorkers(main, endpoint, QUEUE, folder, WORKERS, CHECKS)) {
      client.definitions().apply(project.definition(QUEUE));
      workers.startAll();
      MergeQueueClient queue = client.mergeQueue(QUEUE);

      screen.step("Enqueue the changes, and kill one of " + WORKERS + " workers meanwhile");
      for (Proposal change : project.proposals()) {
        queue.enqueue(NewChange.of(change.commit(), change.title(), change.author()));
      }
      QueueStatus status = land(queue, workers);
      screen.measured(
          "landing or rejecting all " + CHANGES + " changes", System.nanoTime() - begin);

      screen.step("Show the queue's status: the changes that did not land, and why");
      show(status);
      compare(project, status);
      screen.checked("changes with the expected outcome", CHANGES);

      screen.step("Audit the branch: which checks passed on each landed commit");
      screen.checked("landed commits that passed their checks", audit(client, folder));
    }
  }

  private QueueStatus land(MergeQueueClient queue, QueueWorkers workers) {
    long begin = System.nanoTime();
    long moved = begin;
    int before = 0;
    boolean killed = false;
    QueueStatus status = queue.status();
    while (!status.waiting().isEmpty()) {
      status = queue.await(status);
      int ended = status.ended().size();
      if (ended > CHANGES / 3 && !killed) {
        killed = true;
        screen.line("killed " + workers.kill(0) + " and the checks that it was running");
        MergeQueueText.lines(status, 0).stream().limit(SHOWN).forEach(screen::line);
      }
      if (ended != before) {
        before = ended;
        moved = System.nanoTime();
      } else if (System.nanoTime() - moved > Patience.STILL.toNanos()) {
        throw new CheckFailed(
            "the queue is making no progress: "
                + String.join("\n", MergeQueueText.lines(status, 0))
                + "\n"
                + workers.logTails(LOG_LINES));
      }
      screen.progress(ended, CHANGES, System.nanoTime() - begin);
    }
    return status;
  }

  private void show(QueueStatus status) {
    List<QueuedChange> left =
        status.ended().stream().filter(change -> change.state() != ChangeState.LANDED).toList();
    left.forEach(change -> screen.line(MergeQueueText.line(change) + " (" + change.author() + ")"));
  }

  private static void compare(MergeQueueProject project, QueueStatus status) {
    for (QueuedChange change : status.ended()) {
      Proposal proposal = project.proposals().get((int) change.number() - 1);
      if (proposal.lands() != (change.state() == ChangeState.LANDED)) {
        throw new CheckFailed(
            "a test change of kind "
                + proposal.kind()
                + " had an unexpected outcome: "
                + MergeQueueText.line(change));
      }
    }
  }

  private int audit(ByssusClient client, Path folder) throws GitException, InterruptedException {
    BranchAudit audit = new BranchAudit();
    QueueHistory.read(client.mergeQueue(QUEUE), 0, audit::add);
    List<Landing> landings =
        audit.run(AuditedRepository.open(folder.resolve("audit"), QUEUE, audit.settings()));
    landings.stream()
        .limit(SHOWN)
        .flatMap(landing -> LandingText.lines(landing).stream())
        .forEach(screen::line);
    screen.line("… " + LandingText.summary(landings));
    if (landings.stream().anyMatch(landing -> !landing.problems().isEmpty())) {
      throw new CheckFailed(
          "the audit of the branch found a problem with at least one landed commit");
    }
    return landings.size();
  }
}
