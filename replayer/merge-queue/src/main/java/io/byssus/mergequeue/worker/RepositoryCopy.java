package io.byssus.mergequeue.worker;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.byssus.mergequeue.worker.Git.Result;
import io.byssus.proto.mergequeue.v1.QueueSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Somebody's copy of a repository that others change, and what it can ask of that. */
final class RepositoryCopy {
  /** How servers say that they have no such commit, or do not give it by its id. */
  private static final List<String> ABSENT =
      List.of(
          "not our ref ",
          "Server does not allow request for unadvertised object ",
          "no such remote ref ",
          "couldn't find remote ref ");

  private static final int SHA256_DIGITS = 64;

  private final Git git;
  private final QueueSettings settings;
  private final String refs;

  private RepositoryCopy(Git git, QueueSettings settings, String refs) {
    this.git = git;
    this.settings = settings;
    this.refs = refs;
  }

  /**
   * Opens the copy in a folder; makes it where there is none.
   *
   * @param refs under which the repository has candidates
   */
  static RepositoryCopy open(Git git, QueueSettings settings, String refs)
      throws GitException, InterruptedException {
    Path folder = git.directory();
    try {
      Files.createDirectories(folder);
      try {
        prepare(git, settings);
      } catch (GitException e) {
        // It may be broken, and holds nothing that is not elsewhere.
        MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
        Files.createDirectories(folder);
        prepare(git, settings);
      }
      // Its configuration can hold credentials, and checks may run as another user.
      Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
      String format = new RepositoryCopy(git, settings, refs).remoteObjectFormat();
      if (!format.equals(git.get("rev-parse", "--show-object-format"))) {
        MoreFiles.deleteDirectoryContents(folder, RecursiveDeleteOption.ALLOW_INSECURE);
        git.get("init", "--quiet", "--bare", "--object-format=" + format, ".");
        prepare(git, settings);
      }
    } catch (IOException e) {
      throw new GitException("the folder " + folder + " cannot be created: " + e.getMessage(), e);
    }
    return new RepositoryCopy(git, settings, refs);
  }

  private static void prepare(Git git, QueueSettings settings)
      throws GitException, InterruptedException {
    git.get("init", "--quiet", "--bare", ".");
    // As a setting, so that no address can be taken for an option.
    git.get("config", "remote.origin.url", settings.getRepository());
    // What is fetched appears as a whole, or not at all where git is killed.
    git.get("config", "fetch.unpackLimit", "1");
    // That makes many small packs; git joins them, and is not to write the large one anew each
    // time.
    git.get("config", "gc.bigPackThreshold", "64m");
    git.get("worktree", "prune");
  }

  private String remoteObjectFormat() throws GitException, InterruptedException {
    return head().length() == SHA256_DIGITS ? "sha256" : "sha1";
  }

  Git git() {
    return git;
  }

  /** Where the branch stands in the repository now. */
  String head() throws GitException, InterruptedException {
    String ref = "refs/heads/" + settings.getBranch();
    String found = remoteRefs(ref).get(ref);
    if (found == null) {
      throw new GitException(
          "there is no branch " + settings.getBranch() + " in " + settings.getRepository());
    }
    return found;
  }

  /** Refs of the repository, with their commits. */
  Map<String, String> remoteRefs(String pattern) throws GitException, InterruptedException {
    Map<String, String> found = new HashMap<>();
    for (String line : git.lines("ls-remote", "origin", pattern)) {
      String[] parts = line.split("\t", 2);
      found.put(parts[1], parts[0]);
    }
    return found;
  }

  boolean has(String commit) throws GitException, InterruptedException {
    return git.run("cat-file", "-e", commit + "^{commit}").succeeded();
  }

  /** Fetches a commit that has to be there, unless it is here. */
  void fetch(String commit) throws GitException, InterruptedException {
    if (!find(commit)) {
      throw new GitException(
          "the commit " + commit + " is not in " + settings.getRepository() + " any more");
    }
  }

  /** Fetches a commit unless it is here; returns whether the repository has it at all. */
  synchronized boolean find(String commit) throws GitException, InterruptedException {
    if (has(commit)) {
      return true;
    }
    Result fetched = fetchAll(List.of(commit));
    if (fetched.succeeded()) {
      return true;
    }
    if (ABSENT.stream().noneMatch(words -> fetched.errors().contains(words + commit))) {
      throw Git.failure("fetch", fetched);
    }
    // Some servers give no commit by its id alone.
    fetch(List.of("+refs/heads/*:refs/origin/*", "+" + refs + "*:refs/candidates/*"))
        .orThrow("fetch");
    return has(commit);
  }

  /** Those of some commits that a branch does not have. */
  Set<String> notOn(String head, List<String> commits) throws GitException, InterruptedException {
    // All that the branch has is here.
    Set<String> absent = new HashSet<>();
    for (String commit : commits) {
      if (!git.run("merge-base", "--is-ancestor", commit, head).succeeded()) {
        absent.add(commit);
      }
    }
    return absent;
  }

  /** Fetches some commits; all or none. */
  Result fetchAll(List<String> commits) throws GitException, InterruptedException {
    // With the branch, whose ref here spares the server what is here already.
    String branch = settings.getBranch();
    List<String> wanted =
        new ArrayList<>(List.of("+refs/heads/" + branch + ":refs/origin/" + branch));
    wanted.addAll(commits);
    return fetch(wanted);
  }

  /** Mirrors the repository's tags, from which many builds derive their version. */
  void fetchTags() throws GitException, InterruptedException {
    fetch(List.of("+refs/tags/*:refs/tags/*")).orThrow("fetch");
  }

  /** One at a time: two would lock each other out of the same refs. */
  private synchronized Result fetch(List<String> wanted) throws GitException, InterruptedException {
    List<String> command =
        new ArrayList<>(List.of("fetch", "--progress", "--prune", "--no-tags", "origin"));
    command.addAll(wanted);
    return git.run(command, Map.of(), "");
  }

  /** The first parents of those of some commits that are here. */
  Map<String, String> parents(List<String> commits) throws GitException, InterruptedException {
    Map<String, String> parents = new HashMap<>();
    if (!commits.isEmpty()) {
      List<String> command =
          List.of("rev-list", "--no-walk", "--parents", "--ignore-missing", "--stdin");
      for (String line : git.run(command, Map.of(), String.join("\n", commits) + "\n").lines()) {
        String[] ids = line.split(" ", -1);
        if (ids.length > 1) {
          parents.put(ids[0], ids[1]);
        }
      }
    }
    return parents;
  }

  /** Sets a ref of the repository, if it stands where it did. */
  Result publish(String commit, String ref, String before)
      throws GitException, InterruptedException {
    return git.run(
        "push",
        "--quiet",
        "--force-with-lease=" + ref + ":" + before,
        "origin",
        commit + ":" + ref);
  }

  /** Whether a push has reached the server, and that did not want it. */
  static boolean isRefused(Result pushed) {
    return !pushed.succeeded() && pushed.errors().contains("[remote rejected]");
  }
}
