package io.byssus.mergequeue.worker;

import io.byssus.mergequeue.state.Lines;
import io.byssus.mergequeue.worker.CandidateMaker.ConflictException;
import io.byssus.mergequeue.worker.CheckMemory.Outside;
import io.byssus.proto.mergequeue.v1.Action;
import io.byssus.proto.mergequeue.v1.CheckResult;
import io.byssus.proto.mergequeue.v1.CheckSettings;
import io.byssus.proto.mergequeue.v1.Checked;
import io.byssus.proto.mergequeue.v1.Step;
import io.byssus.proto.mergequeue.v1.Verdict;
import io.byssus.runtime.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * One run of the checks of a candidate. First the commands, in a clean worktree; then it waits for
 * what is reported from outside, which takes nobody's time.
 */
final class CandidateCheck {
  private static final long ASK_SECONDS = 1;

  private final QueueRepository repository;
  private final CheckMemory memory;
  private final Path folder;
  private final Action action;
  private final Checked.Builder report;
  private volatile boolean stopped;
  private volatile Optional<CheckProcess> process = Optional.empty();
  private String commit = "";

  /** The checks whose results come from outside, with the versions that are too old. */
  private final Map<CheckSettings, Long> outside = new LinkedHashMap<>();

  /**
   * @param folder for worktrees and logs
   */
  CandidateCheck(
      QueueRepository repository, CheckMemory memory, Path folder, Action action, String worker) {
    this.repository = repository;
    this.memory = memory;
    this.folder = folder;
    this.action = action;
    this.report =
        Checked.newBuilder()
            .addAllLine(action.getLineList())
            .setAttempt(action.getAttempt())
            .setVersion(action.getVersion())
            .setVerdict(Verdict.PASSED)
            .setWorker(worker);
  }

  Action action() {
    return action;
  }

  /** What it came to. */
  Checked report() {
    return report.build();
  }

  boolean isStopped() {
    return stopped;
  }

  /** Ends it; its report is worth nothing then. */
  void stop() {
    stopped = true;
    process.ifPresent(CheckProcess::stop);
  }

  /** Makes the candidate and runs the commands; returns whether there is more to wait for. */
  boolean runCommands() throws GitException, InterruptedException, IOException {
    try {
      List<Step> line = repository.make(action);
      commit = Lines.last(line).getCommit();
      report.clearLine().addAllLine(line);
    } catch (ConflictException e) {
      report.setVerdict(Verdict.CONFLICT).setReason(e.getMessage());
      return false;
    }
    report.setTree(repository.copy().git().get("rev-parse", commit + "^{tree}"));
    askOutside();
    List<CheckSettings> left = new ArrayList<>();
    for (CheckSettings check : repository.settings().getChecksList()) {
      if (!check.getCommand().isEmpty() && !wasKept(check)) {
        left.add(check);
      }
    }
    if (!left.isEmpty()) {
      run(left);
    }
    return report.getVerdict() == Verdict.PASSED && !outside.isEmpty();
  }

  /**
   * The branch of a new candidate is all that systems outside need. They have to see another one
   * for the branch itself, and where checks are run again: what they reported before does not
   * count.
   */
  private void askOutside() throws GitException, InterruptedException {
    boolean isNew = action.getAttempt() == 1 && !isTip();
    String run = action.getVersion() + "." + action.getAttempt();
    for (CheckSettings check : repository.settings().getChecksList()) {
      if (check.getCommand().isEmpty()) {
        outside.put(check, isNew ? 0L : memory.beginRun(commit, check.getName(), run));
      }
    }
    if (!isNew && !outside.isEmpty()) {
      repository.show(Lines.last(action.getLineList()).getName() + "." + run, commit);
    }
  }

  private boolean isTip() {
    return action.getLineCount() == 1;
  }

  /**
   * Whether the check has passed on the same content. The tip is always checked anew: the question
   * is then whether anything passes at present.
   */
  private boolean wasKept(CheckSettings check) throws GitException, InterruptedException {
    if (check.getPathsCount() == 0 || isTip()) {
      return false;
    }
    Optional<String> kept =
        CheckMemory.content(repository.copy().git(), commit, check)
            .flatMap(content -> memory.passed(content, check.getName()));
    kept.ifPresent(
        from ->
            report.addChecks(
                CheckResult.newBuilder()
                    .setName(check.getName())
                    .setPassed(true)
                    .setKeptFrom(from)));
    return kept.isPresent();
  }

  private void run(List<CheckSettings> checks)
      throws GitException, InterruptedException, IOException {
    String run = Lines.last(action.getLineList()).getName() + "-" + action.getAttempt();
    Path worktree = WorkerFolder.worktree(folder);
    try {
      repository
          .copy()
          .git()
          .get("worktree", "add", "--quiet", "--force", "--detach", worktree.toString(), commit);
      for (CheckSettings check : checks) {
        if (isStopped() || report.getVerdict() != Verdict.PASSED) {
          return;
        }
        String name = run + "-" + check.getName().replaceAll("[^A-Za-z0-9._-]", "_") + ".log";
        run(check, worktree, folder.resolve(name));
      }
    } finally {
      // Also where this thread was interrupted, and so cannot wait for git.
      WorkerFolder.remove(worktree);
      repository.copy().git().run("worktree", "prune");
    }
  }

  private void run(CheckSettings check, Path worktree, Path log)
      throws GitException, InterruptedException, IOException {
    Map<String, String> environment = new HashMap<>();
    environment.put("BYSSUS_QUEUE", repository.queue());
    environment.put("BYSSUS_COMMIT", commit);
    environment.put("BYSSUS_BASE", action.getLine(0).getCommit());
    environment.put("BYSSUS_BRANCH", repository.settings().getBranch());
    environment.put("BYSSUS_ATTEMPT", Integer.toString(action.getAttempt()));
    long begin = System.nanoTime();
    CheckProcess started = CheckProcess.start(check.getCommand(), worktree, log, environment);
    process = Optional.of(started);
    if (isStopped()) {
      started.stop();
    }
    String problem;
    try {
      problem = started.await(Duration.ofMillis(check.getTimeoutMs()));
    } catch (InterruptedException e) {
      started.stop();
      throw e;
    }
    process = Optional.empty();
    add(check, problem, System.nanoTime() - begin, "");
    if (problem.isEmpty()) {
      Files.deleteIfExists(log);
      if (check.getPathsCount() > 0) {
        CheckMemory.content(repository.copy().git(), commit, check)
            .ifPresent(content -> memory.keepPass(content, check.getName(), commit));
      }
    }
  }

  private void add(CheckSettings check, String problem, long nanos, String reporter) {
    report.addChecks(
        CheckResult.newBuilder()
            .setName(check.getName())
            .setPassed(problem.isEmpty())
            .setTookMs(TimeUnit.NANOSECONDS.toMillis(nanos))
            .setReportedBy(reporter));
    if (!problem.isEmpty()) {
      report.setVerdict(Verdict.FAILED).setReason("check '" + check.getName() + "': " + problem);
    }
  }

  /** Waits for the checks whose results are reported from outside. */
  void awaitOutside() throws InterruptedException {
    long begin = System.nanoTime();
    for (Map.Entry<CheckSettings, Long> asked : outside.entrySet()) {
      CheckSettings check = asked.getKey();
      Optional<Outside> result =
          Await.value(
              Duration.ofMillis(check.getTimeoutMs()).minusNanos(System.nanoTime() - begin),
              Duration.ofSeconds(ASK_SECONDS),
              () -> reported(asked),
              found -> found.isPresent() || isStopped());
      if (isStopped()) {
        return;
      }
      String problem =
          result.isEmpty()
              ? "nobody has reported a result in time"
              : result.get().passed() ? "" : "failed, says " + result.get().reporter();
      add(check, problem, System.nanoTime() - begin, result.map(Outside::reporter).orElse(""));
      if (!problem.isEmpty()) {
        return;
      }
    }
  }

  private Optional<Outside> reported(Map.Entry<CheckSettings, Long> asked) {
    return memory.reported(commit, asked.getKey().getName(), asked.getValue(), !isTip());
  }
}
