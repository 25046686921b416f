package io.byssus.mergequeue.github;

import io.byssus.mergequeue.github.GitHubApi.CheckRun;
import io.byssus.mergequeue.worker.CheckMemory;
import java.util.List;
import java.util.Optional;

/**
 * Reports GitHub's check runs as the results of checks without a command. Each run is reported
 * once, because a second report would count as the result of a retry.
 */
final class CheckRunReporter {
  private final GitHubApi github;
  private final BridgeStore store;
  private final CheckMemory results;

  CheckRunReporter(GitHubApi github, BridgeStore store, CheckMemory results) {
    this.github = github;
    this.store = store;
    this.results = results;
  }

  /** Reports the new runs of a check on a commit as one result, once all of them are complete. */
  void report(String commit, String check) throws GitHubException, InterruptedException {
    long reported = store.lastCheckRun(commit, check);
    List<CheckRun> runs =
        github.checkRuns(commit, check).stream().filter(run -> run.id() > reported).toList();
    if (runs.isEmpty() || runs.stream().anyMatch(run -> run.conclusion().isEmpty())) {
      return;
    }
    // A skipped job is no pass: GitHub Actions skips a job when one that it needs has failed.
    Optional<CheckRun> failed =
        runs.stream().filter(run -> !run.conclusion().equals("success")).findFirst();
    CheckRun run = failed.orElse(runs.get(0));
    results.report(
        commit,
        check,
        new CheckMemory.Outside(
            failed.isEmpty(), "GitHub check run " + run.url() + " (" + run.conclusion() + ")"));
    store.setLastCheckRun(commit, check, runs.stream().mapToLong(CheckRun::id).max().orElseThrow());
  }
}
