package io.byssus.mergequeue.worker;

import io.byssus.client.ByssusClientException;
import io.byssus.mergequeue.state.Lines;
import io.byssus.mergequeue.worker.CandidateMaker.ConflictException;
import io.byssus.mergequeue.worker.CheckLogs.Log;
import io.byssus.mergequeue.worker.CheckMemory.Outside;
import io.byssus.proto.mergequeue.v1.Action;
import io.byssus.proto.mergequeue.v1.CheckResult;
import io.byssus.proto.mergequeue.v1.CheckSettings;
import io.byssus.proto.mergequeue.v1.CheckState;
import io.byssus.proto.mergequeue.v1.CheckStatus;
import io.byssus.proto.mergequeue.v1.Checked;
import io.byssus.proto.mergequeue.v1.Step;
import io.byssus.proto.mergequeue.v1.Verdict;
import io.byssus.runtime.Await;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run of the checks of a candidate. First the commands, each in a clone of its own; then it
 * waits for what is reported from outside, which takes nobody's time.
 */
final class CandidateCheck {
  private static final Logger log = LoggerFactory.getLogger(CandidateCheck.class);
  private static final long ASK_SECONDS = 1;

  private final QueueRepository repository;
  private final CheckMemory memory;
  private final Context context;
  private final Action action;
  private final Checked.Builder report;
  private final Map<String, CheckStatus> finished = new ConcurrentHashMap<>();
  private volatile boolean stopped;
  private volatile Optional<CheckProcess> process = Optional.empty();
  private String commit = "";

  /** The checks whose results come from outside, with the versions that are too old. */
  private final Map<CheckSettings, Long> outside = new LinkedHashMap<>();

  /**
   * What all checks of a worker share.
   *
   * @param worker the worker's name
   * @param folder for clones and log files
   */
  record Context(
      String worker, Path folder, CheckIsolation isolation, CheckMemory memory, CheckLogs logs) {}

  CandidateCheck(QueueRepository repository, Action action, Context context) {
    this.repository = repository;
    this.memory = context.memory();
    this.context = context;
    this.action = action;
    this.report =
        Checked.newBuilder()
            .addAllLine(action.getLineList())
            .setAttempt(action.getAttempt())
            .setVersion(action.getVersion())
            .setVerdict(Verdict.PASSED)
            .setWorker(context.worker());
  }

  Action action() {
    return action;
  }

  /** What it came to. */
  Checked report() {
    return report.build();
  }

  /** The checks that have a result so far; for any thread. */
  List<CheckStatus> finished() {
    return List.copyOf(finished.values());
  }

  private void finish(CheckSettings check, boolean passed) {
    CheckState state = passed ? CheckState.CHECK_PASSED : CheckState.CHECK_FAILED;
    finished.put(
        check.getName(), CheckStatus.newBuilder().setName(check.getName()).setState(state).build());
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
    if (outside.size() < repository.settings().getChecksCount()) {
      repository.copy().fetchTags();
    }
    for (CheckSettings check : repository.settings().getChecksList()) {
      boolean due = !isStopped() && report.getVerdict() == Verdict.PASSED;
      if (due && !check.getCommand().isEmpty() && !wasKept(check)) {
        run(check);
      }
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
    kept.ifPresent(from -> finish(check, true));
    return kept.isPresent();
  }

  private void run(CheckSettings check) throws GitException, InterruptedException, IOException {
    String run = Lines.last(action.getLineList()).getName() + "-" + action.getAttempt();
    Path file =
        context
            .folder()
            .resolve(run + "-" + check.getName().replaceAll("[^A-Za-z0-9._-]", "_") + ".log");
    long begin = System.nanoTime();
    String problem;
    CheckOutput output;
    try (OutputStream copy = Files.newOutputStream(file);
        var clone =
            new CheckRepository(WorkerFolder.worktree(context.folder()), context.isolation())) {
      output = new CheckOutput(copy);
      Optional<String> unusable =
          clone.checkOut(repository.copy().git(), repository.settings(), commit, base());
      unusable.ifPresent(output::append);
      problem = unusable.isPresent() ? unusable.get() : execute(check, clone.folder(), output);
    }
    if (problem.isEmpty() || isStopped()) {
      Files.deleteIfExists(file);
    }
    if (isStopped()) {
      return;
    }
    add(check, problem, System.nanoTime() - begin, "");
    store(check, problem, output);
    if (problem.isEmpty() && check.getPathsCount() > 0) {
      CheckMemory.content(repository.copy().git(), commit, check)
          .ifPresent(content -> memory.keepPass(content, check.getName(), commit));
    }
  }

  private String base() {
    return action.getLine(0).getCommit();
  }

  private String execute(CheckSettings check, Path folder, CheckOutput output)
      throws InterruptedException, IOException {
    Map<String, String> variables =
        Map.of(
            "BYSSUS_QUEUE", repository.queue(),
            "BYSSUS_COMMIT", commit,
            "BYSSUS_BASE", base(),
            "BYSSUS_BRANCH", repository.settings().getBranch(),
            "BYSSUS_ATTEMPT", Integer.toString(action.getAttempt()));
    CheckProcess started =
        CheckProcess.start(check.getCommand(), folder, variables, context.isolation(), output);
    process = Optional.of(started);
    if (isStopped()) {
      started.stop();
    }
    return started.await(Duration.ofMillis(check.getTimeoutMs()));
  }

  /** Stores the log before the result is reported. A store outage does not change the result. */
  private void store(CheckSettings check, String problem, CheckOutput output) {
    List<Step> line = action.getLineList();
    String heading =
        "check '%s' %s on %.10s%s, attempt %d, worker %s"
            .formatted(
                check.getName(),
                problem.isEmpty() ? "passed" : "failed (" + problem.split(":", 2)[0] + ")",
                commit,
                line.size() > 2
                    ? " after " + WorkerLines.changes(line.subList(0, line.size() - 1))
                    : "",
                action.getAttempt(),
                context.worker());
    long change = isTip() ? CheckLogs.BRANCH : Lines.last(line).getChanges(0);
    try {
      context
          .logs()
          .put(change, new Log(check.getName(), problem.isEmpty(), heading, output.text()));
    } catch (ByssusClientException e) {
      log.warn("Failed to store the output of a check ({}): {}", heading, e.getMessage());
    }
  }

  private void add(CheckSettings check, String problem, long nanos, String reporter) {
    report.addChecks(
        CheckResult.newBuilder()
            .setName(check.getName())
            .setPassed(problem.isEmpty())
            .setTookMs(TimeUnit.NANOSECONDS.toMillis(nanos))
            .setReportedBy(reporter));
    if (problem.isEmpty()) {
      finish(check, true);
    } else {
      report.setVerdict(Verdict.FAILED).setReason("check '" + check.getName() + "': " + problem);
    }
  }

  /** Waits for the checks whose results are reported from outside. */
  void awaitOutside() throws InterruptedException {
    long begin = System.nanoTime();
    List<CheckSettings> later = new ArrayList<>(outside.keySet());
    for (CheckSettings check : outside.keySet()) {
      later.remove(check);
      Optional<Outside> result =
          Await.value(
              Duration.ofMillis(check.getTimeoutMs()).minusNanos(System.nanoTime() - begin),
              Duration.ofSeconds(ASK_SECONDS),
              () -> {
                // Later results are shown at once, but decide in the order of the settings.
                later.forEach(
                    each -> reported(each).ifPresent(found -> finish(each, found.passed())));
                return reported(check);
              },
              found -> found.isPresent() || isStopped());
      if (isStopped()) {
        return;
      }
      String problem =
          result.isEmpty()
              ? "no result was reported within the check's timeout"
              : result.get().passed() ? "" : "failed, as reported by " + result.get().reporter();
      add(check, problem, System.nanoTime() - begin, result.map(Outside::reporter).orElse(""));
      if (!problem.isEmpty()) {
        return;
      }
    }
  }

  private Optional<Outside> reported(CheckSettings check) {
    return memory.reported(commit, check.getName(), outside.get(check), !isTip());
  }
}
