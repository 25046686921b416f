package io.byssus.mergequeue.worker;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.DeadlineExceededException;
import io.byssus.client.IndeterminateException;
import io.byssus.client.MergeQueueClient;
import io.byssus.client.OverloadedException;
import io.byssus.client.UnavailableException;
import io.byssus.clustermap.Threads;
import io.byssus.proto.mergequeue.v1.Action;
import io.byssus.proto.mergequeue.v1.BranchSeen;
import io.byssus.proto.mergequeue.v1.CheckStatus;
import io.byssus.proto.mergequeue.v1.Checked;
import io.byssus.proto.mergequeue.v1.GetQueueRequest;
import io.byssus.proto.mergequeue.v1.GetQueueResponse;
import io.byssus.proto.mergequeue.v1.LeaseActionRequest;
import io.byssus.proto.mergequeue.v1.LeaseActionResponse;
import io.byssus.proto.mergequeue.v1.MergeQueueServiceGrpc;
import io.byssus.proto.mergequeue.v1.PushRefused;
import io.byssus.proto.mergequeue.v1.QueueSettings;
import io.byssus.proto.mergequeue.v1.RenewLeaseRequest;
import io.byssus.proto.mergequeue.v1.ReportRequest;
import io.byssus.proto.mergequeue.v1.Step;
import io.byssus.runtime.Await;
import io.byssus.runtime.ServiceLoop;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Works for one queue: takes checks on some threads, and pushes on another, which also watches the
 * branch, so that a push never waits for a check. It keeps nothing that matters: where it dies,
 * others go on.
 */
public final class QueueWorker implements AutoCloseable {
  private static final String CHECKING = "checking";
  private static final String FOLLOWING = "following the branch";
  private static final String PUSHING = "pushing";
  private static final String REPORTING = "reporting";
  private static final int ALL = 1_000;
  private static final int WAIT_MILLIS = 5_000;
  private static final int LOOK_MILLIS = 2_000;
  private static final Duration RENEW_INTERVAL = Duration.ofSeconds(2);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final long CLEAN_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final MergeQueueClient queue;
  private final CandidateCheck.Context context;
  private final String name;
  private final Path folder;
  private final RepositoryPin pin;
  private final Consumer<String> log;
  private final Set<CandidateCheck> running = ConcurrentHashMap.newKeySet();
  private final List<ServiceLoop> loops = new CopyOnWriteArrayList<>();
  private final ExecutorService outsideChecks = Threads.perTask("outside-check");
  private final DamageDetector damage;
  private final int checks;
  private volatile boolean closed;

  /** What hinders it, by what it was doing. */
  private final Map<String, String> problems = new ConcurrentHashMap<>();

  // Guarded by this.
  private Optional<QueueRepository> opened = Optional.empty();

  /**
   * A worker that does nothing yet.
   *
   * @param name unique among the queue's workers
   * @param checks how many candidates it checks at the same time
   * @param folder for its copy of the repository, worktrees and logs; its own
   * @param pinned the only repository that it uses; empty: any
   * @param log gets a line for each thing that it does
   */
  public QueueWorker(
      ByssusClient client,
      String queue,
      String name,
      int checks,
      Path folder,
      CheckIsolation isolation,
      Optional<String> pinned,
      Consumer<String> log) {
    this.queue = client.mergeQueue(queue);
    this.name = name;
    this.pin = new RepositoryPin(name, pinned);
    this.checks = checks;
    this.folder = folder.toAbsolutePath();
    this.log = log;
    this.damage = new DamageDetector(new Git(WorkerFolder.repository(folder)), System::nanoTime);
    this.context =
        new CandidateCheck.Context(
            name,
            this.folder,
            isolation,
            new CheckMemory(client, queue),
            new CheckLogs(client, queue));
  }

  /**
   * Begins; returns at once.
   *
   * @throws GitException where there is no git that can do it
   */
  public void start() throws GitException, IOException, InterruptedException {
    Git.requireVersion();
    WorkerFolder.clean(folder, context.isolation());
    CheckRepository.requireUsablePrefix(folder, context.isolation());
    context.isolation().warning().ifPresent(log);
    loops.add(
        ServiceLoop.named("leases")
            .interval(RENEW_INTERVAL)
            .build(() -> running.forEach(this::renew))
            .start());
    for (int i = 0; i < checks; i++) {
      repeat("checks-" + i, CHECKING, this::check);
    }
    repeat("pushes", FOLLOWING, new Pushes()::round);
  }

  /** Failures go to the worker's own output and to the queue, instead of the loop's logger. */
  private void repeat(String thread, String what, ServiceLoop.Step round) {
    ServiceLoop.Step step =
        () -> {
          try {
            round.run();
          } catch (GitException | IOException | RuntimeException e) {
            hindered(what, e);
            Await.pause(RETRY_DELAY);
          }
        };
    loops.add(ServiceLoop.named(thread).build(step).start());
  }

  private String problem() {
    return String.join("; ", new TreeMap<>(problems).values());
  }

  private void hindered(String what, Exception e) {
    if (e instanceof GitException) {
      damage.recordFailure();
    }
    String text =
        e instanceof RuntimeException && !(e instanceof ByssusClientException)
            ? e.toString()
            : String.valueOf(e.getMessage());
    if (!text.equals(problems.put(what, text)) && !closed) {
      log.accept(text);
    }
  }

  private synchronized QueueRepository repository(QueueSettings settings)
      throws GitException, InterruptedException {
    if (opened.isEmpty() || !opened.get().settings().equals(settings)) {
      Git git = pin.git(WorkerFolder.repository(folder), settings.getRepository());
      opened = Optional.of(QueueRepository.open(git, queue.name(), settings));
    }
    return opened.get();
  }

  /** Running checks read from the copy, so their results are discarded with it. */
  private synchronized void discardRepository() throws IOException {
    log.accept("the worker's copy of the repository is damaged; fetching it again");
    running.forEach(CandidateCheck::stop);
    opened = Optional.empty();
    WorkerFolder.removeRepository(folder);
  }

  private LeaseActionResponse lease(boolean forChecks, int waitMillis) {
    return queue.call(
        MergeQueueServiceGrpc.getLeaseActionMethod(),
        LeaseActionRequest.newBuilder()
            .setQueue(queue.name())
            .setWorker(name)
            .setChecks(forChecks)
            .setWaitMs(waitMillis)
            .setProblem(problem())
            .build());
  }

  private boolean renew(Action action, boolean giveBack, List<CheckStatus> finished) {
    return queue
        .call(
            MergeQueueServiceGrpc.getRenewLeaseMethod(),
            RenewLeaseRequest.newBuilder()
                .setQueue(queue.name())
                .setWorker(name)
                .setAction(action)
                .setGiveBack(giveBack)
                .addAllFinishedChecks(finished)
                .setProblem(problem())
                .build())
        .getWanted();
  }

  private void renew(CandidateCheck check) {
    try {
      if (!renew(check.action(), false, check.finished())) {
        check.stop();
      }
      problems.remove(REPORTING);
    } catch (RuntimeException e) {
      // Goes on: what it finds out counts if it is still wanted then.
      hindered(REPORTING, e);
    }
  }

  // ---- checks

  private void check() throws GitException, InterruptedException, IOException {
    LeaseActionResponse lease = lease(true, WAIT_MILLIS);
    if (!lease.hasAction()) {
      problems.remove(CHECKING);
      return;
    }
    CandidateCheck check = null;
    try {
      synchronized (this) {
        check = new CandidateCheck(repository(lease.getSettings()), lease.getAction(), context);
        running.add(check);
      }
      renew(check);
      if (check.runCommands()) {
        CandidateCheck waiting = check;
        outsideChecks.execute(() -> awaitOutside(waiting));
      } else {
        report(check);
      }
      problems.remove(CHECKING);
    } catch (GitException | IOException | RuntimeException e) {
      if (check != null) {
        running.remove(check);
      }
      hindered(CHECKING, e);
      renew(lease.getAction(), true, List.of());
      throw e;
    }
  }

  private void awaitOutside(CandidateCheck check) {
    try {
      check.awaitOutside();
      report(check);
    } catch (InterruptedException e) {
      // It is being closed.
    } catch (RuntimeException e) {
      // The lease ends, and somebody waits anew.
      running.remove(check);
      hindered(CHECKING, e);
    }
  }

  private void report(CandidateCheck check) throws InterruptedException {
    if (!check.isStopped()) {
      Checked report = check.report();
      log.accept(WorkerLines.of(report));
      report(ReportRequest.newBuilder().setQueue(queue.name()).setChecked(report).build());
    }
    running.remove(check);
  }

  /** Goes on until it is in the queue's history: nobody else knows it. */
  private void report(ReportRequest report) throws InterruptedException {
    while (!closed) {
      try {
        queue.call(MergeQueueServiceGrpc.getReportMethod(), report);
        problems.remove(REPORTING);
        return;
      } catch (UnavailableException
          | DeadlineExceededException
          | OverloadedException
          | IndeterminateException e) {
        hindered(REPORTING, e);
        Await.pause(RETRY_DELAY);
      }
    }
  }

  // ---- pushes, and the branch

  private final class Pushes {
    private Optional<BranchReader> reader = Optional.empty();
    private Optional<QueueRepository> read = Optional.empty();
    private long cleanedAt = System.nanoTime();

    /** Where the branch stood when it could not be pushed to. */
    private Step failedAt = Step.getDefaultInstance();

    void round() throws GitException, InterruptedException, IOException {
      if (damage.detect()) {
        discardRepository();
      }
      GetQueueResponse known = look();
      problems.remove(FOLLOWING);
      if (!known.getTip().equals(failedAt)) {
        problems.remove(PUSHING);
      }
      if (known.hasSettings() && System.nanoTime() - cleanedAt > CLEAN_NANOS) {
        cleanedAt = System.nanoTime();
        read.orElseThrow().clean(new HashSet<>(known.getCandidatesList()));
        WorkerFolder.removeOldLogs(folder);
      }
      LeaseActionResponse lease = lease(false, LOOK_MILLIS);
      if (!lease.hasAction()) {
        return;
      }
      Action action = lease.getAction();
      if (!renew(action, false, List.of())) {
        return;
      }
      log.accept("pushes " + WorkerLines.changes(action.getLineList()));
      Optional<PushRefused> refused;
      try {
        refused = repository(lease.getSettings()).push(action);
      } catch (GitException e) {
        failedAt = known.getTip();
        hindered(PUSHING, e);
        renew(action, true, List.of());
        return;
      }
      problems.remove(PUSHING);
      look();
      if (refused.isPresent()) {
        PushRefused report = refused.get().toBuilder().setWorker(name).build();
        log.accept("the push was refused: " + report.getReason());
        report(ReportRequest.newBuilder().setQueue(queue.name()).setPushRefused(report).build());
      }
    }

    /**
     * Reports the branch where it has moved. The queue is asked first: see {@link BranchReader}.
     */
    private GetQueueResponse look() throws GitException, InterruptedException {
      GetQueueResponse known =
          queue.call(
              MergeQueueServiceGrpc.getGetQueueMethod(),
              GetQueueRequest.newBuilder()
                  .setQueue(queue.name())
                  .setMostEnded(reader.filter(BranchReader::isInDoubt).map(r -> ALL).orElse(0))
                  .build());
      if (!known.hasSettings()) {
        Await.pause(RETRY_DELAY);
        return known;
      }
      QueueRepository repository = repository(known.getSettings());
      if (!read.equals(Optional.of(repository))) {
        read = Optional.of(repository);
        reader = Optional.of(new BranchReader(repository.copy(), System::nanoTime));
      }
      Optional<BranchSeen> seen = reader.orElseThrow().look(known);
      if (seen.isPresent()) {
        report(ReportRequest.newBuilder().setQueue(queue.name()).setBranchSeen(seen.get()).build());
      }
      return known;
    }
  }

  /** Gives back what it works on, and ends. */
  @Override
  public void close() {
    closed = true;
    loops.forEach(ServiceLoop::stop);
    List<CandidateCheck> left = new ArrayList<>(running);
    left.forEach(CandidateCheck::stop);
    outsideChecks.shutdownNow();
    loops.forEach(ServiceLoop::close);
    for (CandidateCheck check : left) {
      try {
        renew(check.action(), true, List.of());
      } catch (RuntimeException e) {
        // The lease ends by itself.
        return;
      }
    }
  }
}
