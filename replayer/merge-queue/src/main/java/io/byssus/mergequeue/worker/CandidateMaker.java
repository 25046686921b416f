package io.byssus.mergequeue.worker;

import io.byssus.mergequeue.worker.Git.Result;
import io.byssus.mergequeue.worker.LandingMessage.Source;
import io.byssus.proto.mergequeue.v1.Change;
import io.byssus.proto.mergequeue.v1.MergeMethod;
import io.byssus.proto.mergequeue.v1.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Makes the commit that adds a change to another commit, without checking out either. Its tree
 * equals that of {@link OrdinaryClone}.
 */
final class CandidateMaker {
  private static final String COMMITTER = "Byssus merge queue <" + Trailers.COMMITTER_EMAIL + ">";
  private static final String NO_CHANGE =
      "it changes nothing: the branch has the same content already";

  private final Git git;
  private final String queue;
  private final MergeMethod method;
  private final boolean needsCi;

  /** The change does not fit, and never will on this parent. */
  static final class ConflictException extends Exception {
    private static final long serialVersionUID = 1L;

    ConflictException(String message) {
      super(message);
    }
  }

  CandidateMaker(Git git, String queue, MergeMethod method, boolean needsCi) {
    this.git = git;
    this.queue = queue;
    this.method = method;
    this.needsCi = needsCi;
  }

  /** Returns the new commit's id: the same for every worker, at any time, unless it is signed. */
  String make(String parent, Step step, Change change)
      throws ConflictException, GitException, InterruptedException {
    String head = change.getCommit();
    ChangeCommits commits = ChangeCommits.of(git, parent, head);
    if (commits.own().isEmpty()) {
      throw new ConflictException("the branch has this commit already");
    }
    String[] below = git.get("log", "-1", "--format=%T %ct", parent).split(" ", -1);
    // Not the present time: made once more, it is to be the same commit.
    long seconds =
        Math.max(Long.parseLong(below[1]), TimeUnit.MILLISECONDS.toSeconds(change.getEnqueuedMs()));
    String date = seconds + " +0000";

    List<String> bases = new ArrayList<>();
    List<String> sources = method == MergeMethod.SQUASH ? commits.own() : List.of(head);
    if (method == MergeMethod.REBASE) {
      List<String> picked = pick(parent, head, commits.own());
      sources = picked.subList(0, 1);
      bases.add(picked.get(1));
    } else if (!commits.bases().isEmpty()) {
      bases.add(parent);
      bases.addAll(commits.bases());
    }
    // Before git 2.40, merge-tree takes no merge base. A commit with the parent's tree sets it.
    String ours =
        bases.isEmpty() ? parent : commit(below[0], bases, COMMITTER + " " + date, date, "base\n");
    String tree = merge(ours, sources.get(sources.size() - 1));
    if (tree.equals(below[0])) {
      throw new ConflictException(NO_CHANGE);
    }

    List<Source> read =
        git.log(Source.FORMAT, sources, "--no-walk=unsorted").stream().map(Source::parse).toList();
    Source first = read.get(0);
    String title = change.getTitle().isEmpty() ? first.subject() : change.getTitle();
    String name = queue + "/" + change.getNumber();
    List<String> trailers =
        new Trailers(step.getName(), method == MergeMethod.MERGE ? sources : commits.own())
            .lines(name);
    String message =
        switch (method) {
          case MERGE -> LandingMessage.withTrailers("Merge " + name + ": " + title, trailers);
          case REBASE -> LandingMessage.withTrailers(first.message(), trailers);
          default -> LandingMessage.squash(title, read, trailers);
        };
    List<String> parents = method == MergeMethod.MERGE ? List.of(parent, head) : List.of(parent);
    String text = needsCi ? LandingMessage.withoutSkipMarkers(message) : message;
    String unsigned = commit(tree, parents, first.author() + " " + first.date(), date, text);
    return CommitSigner.signIfConfigured(git, unsigned, parents);
  }

  /**
   * Returns the only commit to rebase, and its parent. Like {@code git rebase}, it skips a commit
   * whose patch the branch has already.
   */
  private List<String> pick(String parent, String head, List<String> own)
      throws ConflictException, GitException, InterruptedException {
    List<List<String>> commits =
        git
            .lines("rev-list", "--parents", "--cherry-pick", "--right-only", parent + "..." + head)
            .stream()
            .map(line -> List.of(line.split(" ", -1)))
            .filter(ids -> own.contains(ids.get(0)))
            .toList();
    if (commits.isEmpty()) {
      throw new ConflictException(NO_CHANGE);
    }
    if (commits.size() > 1 || commits.get(0).size() != 2) {
      throw new ConflictException(
          (commits.size() > 1
                  ? "it has " + commits.size() + " commits"
                  : "it is a merge or root commit")
              + ", but the method rebase requires a single ordinary commit; squash the change onto"
              + " the branch, or set method: squash");
    }
    return commits.get(0);
  }

  /** Returns the merged tree. */
  private String merge(String ours, String theirs)
      throws ConflictException, GitException, InterruptedException {
    Result merged = mergeWithAttributes(ours, theirs);
    if (merged.exit() == 1) {
      List<String> files = merged.lines().stream().skip(1).filter(f -> !f.isEmpty()).toList();
      throw new ConflictException(
          "it conflicts with the branch or with a change ahead of it"
              + (files.isEmpty() ? "" : ", in " + Git.firstOf(files)));
    }
    if (merged.errors().contains("unrelated histories")) {
      throw new ConflictException("it has no commit in common with the branch");
    }
    return merged.orThrow("merge-tree").lines().get(0);
  }

  /** Git reads merge attributes from the working tree, so it gets one with only those files. */
  private Result mergeWithAttributes(String ours, String theirs)
      throws GitException, InterruptedException {
    Path folder;
    try {
      folder = WorkerFolder.worktree(git.directory());
    } catch (IOException e) {
      throw new GitException("Failed to create a folder in " + git.directory() + ": " + e, e);
    }
    try {
      Git worktree = new Git(folder);
      Map<String, String> environment =
          Map.of(
              "GIT_DIR", git.directory().toString(),
              "GIT_WORK_TREE", folder.toString(),
              "GIT_INDEX_FILE", folder.resolve(".git").toString());
      Result attributes =
          worktree.run(
              List.of("checkout", "--quiet", ours, "--", ":(glob)**/.gitattributes"),
              environment,
              "");
      if (!attributes.succeeded() && !attributes.errors().contains("did not match any")) {
        throw Git.failure("checkout", attributes);
      }
      return worktree.run(
          List.of("merge-tree", "--write-tree", "--name-only", "--no-messages", ours, theirs),
          environment,
          "");
    } finally {
      WorkerFolder.remove(folder);
    }
  }

  /**
   * Writes the object directly. {@code git commit-tree} takes the author from the environment,
   * which Java encodes by the worker's locale.
   */
  private String commit(
      String tree, List<String> parents, String author, String date, String message)
      throws GitException, InterruptedException {
    StringBuilder object = new StringBuilder("tree " + tree + "\n");
    parents.forEach(parent -> object.append("parent ").append(parent).append('\n'));
    object.append("author " + author + "\ncommitter " + COMMITTER + " " + date + "\n\n" + message);
    return git.run(
            List.of("hash-object", "-t", "commit", "-w", "--stdin"), Map.of(), object.toString())
        .orThrow("hash-object")
        .output()
        .strip();
  }
}
