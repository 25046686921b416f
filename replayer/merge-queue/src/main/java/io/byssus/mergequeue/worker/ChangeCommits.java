package io.byssus.mergequeue.worker;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The commits of a change that are not ancestors of the branch. Some may have landed all the same,
 * squashed or rebased; only the queue's trailers show that.
 *
 * @param own the commits that have not landed, oldest first
 * @param bases the newest commits that landed after the change last merged the branch. A merge must
 *     treat them as common ancestors, or it applies their content a second time
 */
record ChangeCommits(List<String> own, List<String> bases) {
  static ChangeCommits of(Git git, String parent, String head)
      throws GitException, InterruptedException {
    List<List<String>> commits = new ArrayList<>();
    List<String> forks = new ArrayList<>();
    for (String line :
        git.lines("rev-list", "--topo-order", "--parents", "--boundary", head, "^" + parent)) {
      List<String> ids = List.of(line.split(" ", -1));
      if (line.startsWith("-")) {
        forks.add(ids.get(0).substring(1));
      } else {
        commits.add(ids);
      }
    }
    Set<String> unmerged = forks.isEmpty() ? Set.of() : landed(git, parent, forks);
    Set<String> landed = new HashSet<>(unmerged);
    if (forks.size() > 1) {
      List<String> command = new ArrayList<>(List.of("merge-base", "--octopus"));
      command.addAll(forks);
      // No output, and exit code 1, if the branch itself joins unrelated histories.
      landed.addAll(landed(git, parent, git.run(command.toArray(String[]::new)).lines()));
    }
    List<String> own = new ArrayList<>();
    List<String> bases = new ArrayList<>();
    Set<String> belowBases = new HashSet<>();
    for (List<String> ids : commits) {
      String commit = ids.get(0);
      if (landed.contains(commit)) {
        landed.addAll(ids);
      } else {
        own.add(commit);
      }
      if (belowBases.contains(commit)) {
        belowBases.addAll(ids);
      } else if (unmerged.contains(commit)) {
        bases.add(commit);
        belowBases.addAll(ids);
      }
    }
    Collections.reverse(own);
    return new ChangeCommits(own, bases);
  }

  /** Returns the commits that a queue landed up to {@code parent} and after {@code since}. */
  private static Set<String> landed(Git git, String parent, List<String> since)
      throws GitException, InterruptedException {
    List<String> revisions = new ArrayList<>(List.of(parent));
    since.forEach(commit -> revisions.add("^" + commit));
    Set<String> landed = new HashSet<>();
    for (String printed : git.log(Trailers.FORMAT, revisions)) {
      Trailers.read(printed).ifPresent(trailers -> landed.addAll(trailers.commits()));
    }
    return landed;
  }
}
