package io.byssus.mergequeue.worker;

import io.byssus.mergequeue.worker.Git.Result;
import io.byssus.proto.mergequeue.v1.MergeMethod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Lands a change as a developer would: by {@code git merge}, {@code git merge --squash} or {@code
 * git rebase} in a clone with a working tree. It is the reference for {@link CandidateMaker} and
 * must share no merge logic with it.
 */
final class OrdinaryClone {
  /** Overrides personal settings that need input, refuse commits or reuse resolutions. */
  private static final String CONFIG =
      """
      [user]
      name = Byssus audit
      email = audit@byssus.invalid
      [commit]
      gpgSign = false
      [merge]
      ff = true
      verifySignatures = false
      [rebase]
      autoSquash = false
      rebaseMerges = false
      [rerere]
      enabled = false
      [submodule]
      recurse = false
      [maintenance]
      auto = false
      """;

  /** Conversions can make a fresh checkout appear modified, and git then refuses to merge. */
  private static final String NO_CONVERSIONS = "* -text -ident -filter -working-tree-encoding\n";

  private final Git git;

  private OrdinaryClone(Git git) {
    this.git = git;
  }

  /** Clones into a new folder. The clone sees objects that the source receives later. */
  static OrdinaryClone of(Git source, Path folder) throws GitException, InterruptedException {
    Git git = source.cloneTo(folder, "--shared");
    try {
      Files.writeString(folder.resolve(".git/config"), CONFIG, StandardOpenOption.APPEND);
      Path info = Files.createDirectories(folder.resolve(".git/info"));
      Files.writeString(info.resolve("attributes"), NO_CONVERSIONS);
    } catch (IOException e) {
      throw new GitException("Failed to configure the clone in " + folder + ": " + e, e);
    }
    return new OrdinaryClone(git);
  }

  /**
   * Returns the resulting tree, or empty if git reports a conflict.
   *
   * @param landed ancestors of {@code head} that {@code parent} contains as other commits
   */
  Optional<String> land(MergeMethod method, String parent, String head, List<String> landed)
      throws GitException, InterruptedException {
    git.get("checkout", "--quiet", "--force", "--detach", parent);
    if (!landed.isEmpty()) {
      List<String> command = new ArrayList<>(List.of("merge", "-s", "ours", "--no-ff", "-m", "-"));
      command.addAll(landed);
      git.get(command.toArray(String[]::new));
    }
    Result result =
        switch (method) {
          case MERGE -> git.run("merge", "--no-ff", "--no-commit", head);
          case REBASE -> git.run("rebase", "--merge", "HEAD", head);
          default -> git.run("merge", "--squash", head);
        };
    if (result.succeeded()) {
      return Optional.of(git.get("write-tree"));
    }
    if (method == MergeMethod.REBASE) {
      git.run("rebase", "--quit");
    }
    if (!result.output().contains("CONFLICT")) {
      throw Git.failure(method == MergeMethod.REBASE ? "rebase" : "merge", result);
    }
    return Optional.empty();
  }

  /** Names the first files in which two trees differ. */
  String differences(String tree, String other) throws GitException, InterruptedException {
    return Git.firstOf(git.lines("diff-tree", "-r", "--name-only", tree, other));
  }
}
