package io.byssus.mergequeue.worker;

import io.byssus.mergequeue.state.Lines;
import io.byssus.mergequeue.worker.CandidateMaker.ConflictException;
import io.byssus.mergequeue.worker.Git.Result;
import io.byssus.proto.mergequeue.v1.Action;
import io.byssus.proto.mergequeue.v1.Change;
import io.byssus.proto.mergequeue.v1.CheckSettings;
import io.byssus.proto.mergequeue.v1.PushRefused;
import io.byssus.proto.mergequeue.v1.QueueSettings;
import io.byssus.proto.mergequeue.v1.Step;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * A queue's repository, as its workers change it. Each candidate is made once: its ref in the
 * repository can be created by one worker only, and the others take that one's commit.
 */
final class QueueRepository {
  private final RepositoryCopy copy;
  private final Git git;
  private final String queue;
  private final QueueSettings settings;
  private final String refs;
  private final CandidateMaker maker;

  /** Refs of candidates that nobody needed when they were last looked at. */
  private Map<String, String> unused = Map.of();

  private QueueRepository(RepositoryCopy copy, String refs, String queue, QueueSettings settings) {
    this.copy = copy;
    this.git = copy.git();
    this.queue = queue;
    this.settings = settings;
    this.refs = refs;
    this.maker = new CandidateMaker(git, queue, settings.getMethod(), hasOutsideChecks(settings));
  }

  /** With the copy in a folder; makes it where there is none. */
  static QueueRepository open(Path folder, String queue, QueueSettings settings)
      throws GitException, InterruptedException {
    return open(new Git(folder), queue, settings);
  }

  /** With the copy in the directory of {@code git}, whose restrictions apply. */
  static QueueRepository open(Git git, String queue, QueueSettings settings)
      throws GitException, InterruptedException {
    // Systems that report results from outside see branches alone.
    String refs =
        (hasOutsideChecks(settings) ? "refs/heads/byssus/" : "refs/byssus/") + queue + "/";
    return new QueueRepository(RepositoryCopy.open(git, settings, refs), refs, queue, settings);
  }

  private static boolean hasOutsideChecks(QueueSettings settings) {
    return settings.getChecksList().stream()
        .map(CheckSettings::getCommand)
        .anyMatch(String::isEmpty);
  }

  RepositoryCopy copy() {
    return copy;
  }

  QueueSettings settings() {
    return settings;
  }

  String queue() {
    return queue;
  }

  /**
   * Makes those commits of a line that nobody has made yet; the line with all commits. One line at
   * a time, as most begin alike.
   */
  synchronized List<Step> make(Action action)
      throws ConflictException, GitException, InterruptedException {
    List<Step> made = new ArrayList<>(List.of(action.getLine(0)));
    copy.fetch(action.getLine(0).getCommit());
    Map<String, String> known = action.getLineCount() > 1 ? copy.remoteRefs(refs + "*") : Map.of();
    Map<String, String> parents = parents(action, known);
    for (int i = 1; i < action.getLineCount(); i++) {
      Step step = action.getLine(i);
      String parent = Lines.last(made).getCommit();
      String ref = refs + step.getName();
      String found = known.get(ref);
      Optional<String> there =
          parent.equals(parents.get(found)) ? Optional.of(found) : usable(found, parent);
      String commit =
          there.isPresent()
              ? there.get()
              : create(ref, known.getOrDefault(ref, ""), parent, step, action.getChanges(i - 1));
      made.add(step.toBuilder().setCommit(commit).build());
    }
    return made;
  }

  /**
   * The first parents of those commits of a line that are made, as far as they can be had by one
   * command: a line can be long, and a worker makes its last candidate alone.
   */
  private Map<String, String> parents(Action action, Map<String, String> known)
      throws GitException, InterruptedException {
    List<String> made =
        action.getLineList().stream()
            .skip(1)
            .map(step -> known.get(refs + step.getName()))
            .filter(Objects::nonNull)
            .toList();
    Map<String, String> parents = copy.parents(made);
    if (parents.size() < made.size()) {
      // One that cannot be had stops all; each is looked for by itself then.
      copy.fetchAll(made.stream().filter(commit -> !parents.containsKey(commit)).toList());
      return copy.parents(made);
    }
    return parents;
  }

  /** Somebody's commit of a candidate; empty where it stands on a commit that was lost since. */
  private Optional<String> usable(String commit, String parent)
      throws GitException, InterruptedException {
    if (commit == null) {
      return Optional.empty();
    }
    copy.fetch(commit);
    boolean isOn = parent.equals(copy.parents(List.of(commit)).get(commit));
    return isOn ? Optional.of(commit) : Optional.empty();
  }

  private String create(String ref, String before, String parent, Step step, Change change)
      throws ConflictException, GitException, InterruptedException {
    if (!copy.find(change.getCommit())) {
      throw new ConflictException(
          "the commit "
              + change.getCommit()
              + " is not in the repository; push it, then enqueue it again");
    }
    String commit = maker.make(parent, step, change);
    Result pushed = copy.publish(commit, ref, before);
    if (pushed.succeeded()) {
      return commit;
    }
    // Another worker was first: its commit counts.
    Optional<String> other = usable(copy.remoteRefs(ref).get(ref), parent);
    if (other.isEmpty() && RepositoryCopy.isRefused(pushed) && takes(parent, ref + "-probe")) {
      // A second refusal shows that the first was no passing trouble of the server.
      Result again = copy.publish(commit, ref, before);
      if (RepositoryCopy.isRefused(again)) {
        throw new ConflictException(
            "the repository rejected a push of the change's commit: " + again.message());
      }
      other = Optional.of(commit).filter(made -> again.succeeded());
    }
    return other.orElseThrow(() -> Git.failure("push of a candidate", pushed));
  }

  /** Shows a commit to systems outside, as a branch beside those of the candidates. */
  void show(String name, String commit) throws GitException, InterruptedException {
    git.get("push", "--quiet", "--force", "origin", commit + ":" + refs + name);
  }

  /** Whether the repository takes a commit that it has, at a ref that is deleted again. */
  private boolean takes(String commit, String ref) throws GitException, InterruptedException {
    boolean taken = git.run("push", "--quiet", "--force", "origin", commit + ":" + ref).succeeded();
    if (taken) {
      git.run("push", "--quiet", "origin", ":" + ref);
    }
    return taken;
  }

  /**
   * Moves the branch from a line's first commit to its last, if it stands there still. Whether it
   * did is read from the branch.
   *
   * @return why that cannot be done, however often it is tried; empty: it can, or the branch moved
   * @throws GitException where it may succeed another time
   */
  Optional<PushRefused> push(Action action) throws GitException, InterruptedException {
    String from = action.getLine(0).getCommit();
    String to = Lines.last(action.getLineList()).getCommit();
    PushRefused.Builder refused =
        PushRefused.newBuilder().setCommit(to).setRefusals(action.getRefusals());
    copy.fetch(from);
    if (!copy.find(to) && !makeAgain(action)) {
      String reason =
          to
              + " is not in the repository any more; the queue will create and check the commit"
              + " again";
      return Optional.of(refused.setLost(true).setReason(reason).build());
    }
    if (!git.run("merge-base", "--is-ancestor", from, to).succeeded()) {
      return Optional.of(refused.setReason(to + " is not a descendant of " + from).build());
    }
    String ref = "refs/heads/" + settings.getBranch();
    Result pushed = copy.publish(to, ref, from);
    if (RepositoryCopy.isRefused(pushed) && copy.head().equals(from)) {
      // A second refusal shows that the first was no passing trouble of the server.
      pushed = copy.publish(to, ref, from);
    }
    if (pushed.succeeded() || !copy.head().equals(from)) {
      return Optional.empty();
    }
    if (!RepositoryCopy.isRefused(pushed)) {
      throw Git.failure("push", pushed);
    }
    return Optional.of(refused.setReason(pushed.message()).build());
  }

  /** Somebody has deleted what was checked. Returns whether the same commits could be made. */
  private boolean makeAgain(Action action) throws GitException, InterruptedException {
    for (int i = 1; i < action.getLineCount(); i++) {
      Step step = action.getLine(i);
      Change change = action.getChanges(i - 1);
      try {
        if (!copy.find(change.getCommit())
            || !maker
                .make(action.getLine(i - 1).getCommit(), step, change)
                .equals(step.getCommit())) {
          return false;
        }
      } catch (ConflictException e) {
        return false;
      }
    }
    return true;
  }

  /**
   * Deletes refs of candidates that are of no use any more, the second time that they are found.
   *
   * @param used names of candidates that may still land
   */
  void clean(Set<String> used) throws GitException, InterruptedException {
    Map<String, String> found = new HashMap<>(copy.remoteRefs(refs + "*"));
    found.keySet().removeIf(ref -> used.contains(ref.substring(refs.length()).split("\\.", 2)[0]));
    List<String> command = new ArrayList<>(List.of("push", "--quiet"));
    Set<String> gone = new HashSet<>(found.keySet());
    gone.retainAll(unused.keySet());
    gone.forEach(ref -> command.add("--force-with-lease=" + ref + ":" + found.get(ref)));
    command.add("origin");
    gone.forEach(ref -> command.add(":" + ref));
    if (!gone.isEmpty()) {
      // Another worker may be doing the same.
      git.run(command, Map.of(), "");
    }
    unused = found;
  }
}
