package io.byssus.mergequeue.github;

import io.byssus.mergequeue.github.GitHubApi.CheckRun;
import io.byssus.mergequeue.github.GitHubApi.CheckSuite;
import io.byssus.mergequeue.worker.CheckMemory;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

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

  /**
   * Reports all runs of a check that one push has started as one result, once they are complete and
   * at least one of them is new.
   */
  void report(String commit, String check) throws GitHubException, InterruptedException {
    long reported = store.lastCheckRun(commit, check);
    // Suites first: one that is complete here has all its runs in the next response.
    List<CheckSuite> suites = github.checkSuites(commit);
    List<CheckRun> all = github.checkRuns(commit, check);
    Map<Long, String> branches = new HashMap<>();
    suites.forEach(suite -> branches.put(suite.id(), suite.branch()));
    Set<String> pushes = new HashSet<>();
    all.stream()
        .filter(run -> run.id() > reported)
        .forEach(run -> pushes.add(branches.get(run.suite())));
    List<CheckRun> runs =
        all.stream().filter(run -> pushes.contains(branches.get(run.suite()))).toList();
    // A job that needs other jobs has no check run until they are complete.
    boolean moreMayFollow =
        suites.stream()
            .filter(suite -> suite.running() && pushes.contains(suite.branch()))
            .anyMatch(suite -> runs.stream().noneMatch(run -> run.suite() == suite.id()));
    boolean suiteIsNewer = pushes.contains(null);
    if (runs.isEmpty()
        || suiteIsNewer
        || moreMayFollow
        || runs.stream().anyMatch(run -> run.conclusion().isEmpty())) {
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
