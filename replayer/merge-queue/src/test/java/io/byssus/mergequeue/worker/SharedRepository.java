package io.byssus.mergequeue.worker;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.byssus.proto.mergequeue.v1.Action;
import io.byssus.proto.mergequeue.v1.Change;
import io.byssus.proto.mergequeue.v1.CheckSettings;
import io.byssus.proto.mergequeue.v1.MergeMethod;
import io.byssus.proto.mergequeue.v1.QueueSettings;
import io.byssus.proto.mergequeue.v1.Step;
import io.byssus.testkit.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** A real repository that several workers share, on which people have made commits. */
final class SharedRepository {
  private static final Map<String, String> ADA =
      Map.of(
          "GIT_AUTHOR_NAME", "Ada",
          "GIT_AUTHOR_EMAIL", "ada@example.com",
          "GIT_COMMITTER_NAME", "Ada",
          "GIT_COMMITTER_EMAIL", "ada@example.com");

  final Path folder;
  final Git git;

  SharedRepository(Path folder) throws Exception {
    this(folder, "sha1");
  }

  SharedRepository(Path folder, String objectFormat) throws Exception {
    Program.GIT.require();
    this.folder = Files.createDirectories(folder);
    this.git = new Git(folder);
    git.get(
        "init",
        "--quiet",
        "--bare",
        "--initial-branch=main",
        "--object-format=" + objectFormat,
        ".");
  }

  /**
   * Sets a branch to a new commit with these files beside those of its parent; its id. Two parents
   * are separated by a space. The content {@code commit ID} makes a submodule.
   */
  String commit(String branch, String parent, String message, String... files) throws Exception {
    StringBuilder stream = new StringBuilder("commit refs/heads/" + branch + "\n");
    stream.append("author Ada <ada@example.com> 1790000000 +0000\n");
    stream.append("committer Ada <ada@example.com> 1790000000 +0000\n");
    stream.append("data ").append(message.length()).append('\n').append(message).append('\n');
    if (!parent.isEmpty()) {
      stream.append("from ").append(parent.replace(" ", "\nmerge ")).append('\n');
    }
    for (String file : files) {
      String[] parts = file.split("=", 2);
      if (parts[1].startsWith("commit ")) {
        stream.append(parts[1].replace("commit", "M 160000") + " " + parts[0] + "\n");
        continue;
      }
      boolean link = parts[1].startsWith("link ");
      parts[1] = parts[1].replaceFirst("^link ", "");
      stream.append(link ? "M 120000" : "M 100644").append(" inline " + parts[0] + "\ndata ");
      stream.append(parts[1].length()).append('\n').append(parts[1]).append('\n');
    }
    Git.Result imported =
        git.run(List.of("fast-import", "--quiet", "--force"), ADA, stream.toString());
    if (!imported.succeeded()) {
      throw Git.failure("fast-import", imported);
    }
    return git.get("rev-parse", "refs/heads/" + branch);
  }

  /** Creates an SSH key, or skips the test if ssh-keygen is not installed. */
  Path createKey(Path key) throws Exception {
    assumeTrue(
        git.run("-c", "alias.key=!ssh-keygen -q -t ed25519 -N '' -f", "key", key.toString())
            .succeeded(),
        "needs ssh-keygen");
    return key;
  }

  static void signWith(Git worker, Path key) throws Exception {
    worker.get("config", "commit.gpgSign", "yes");
    worker.get("config", "gpg.format", "ssh");
    worker.get("config", "user.signingKey", key.toString());
  }

  /** A worker's copy of it. */
  QueueRepository worker(Path copy, MergeMethod method) throws Exception {
    return QueueRepository.open(copy, "shop", settings(method));
  }

  QueueSettings settings(MergeMethod method) {
    return QueueSettings.newBuilder()
        .setRepository(folder.toString())
        .setBranch("main")
        .setMethod(method)
        .addChecks(CheckSettings.newBuilder().setName("build").setCommand("true"))
        .build();
  }

  /** The check of the last of some changes, each on those before it. */
  static Action action(String base, Change... changes) {
    Action.Builder action = Action.newBuilder().setAttempt(1);
    action.addLine(Step.newBuilder().setName(base).setCommit(base));
    StringBuilder name = new StringBuilder("candidate");
    for (Change change : changes) {
      name.append('-').append(change.getNumber());
      action.addLine(Step.newBuilder().setName(name.toString()).addChanges(change.getNumber()));
    }
    return action.addAllChanges(Arrays.asList(changes)).build();
  }

  /** The push of a line that was checked. */
  static Action push(List<Step> line, Change... changes) {
    return Action.newBuilder().addAllLine(line).addAllChanges(Arrays.asList(changes)).build();
  }

  static Change change(int number, String commit) {
    return Change.newBuilder()
        .setNumber(number)
        .setCommit(commit)
        .setTitle("Change " + number)
        .build();
  }

  /** Has the server run a script at each push. */
  void hook(String name, String script) throws Exception {
    Path hook = Files.writeString(folder.resolve("hooks").resolve(name), "#!/bin/sh\n" + script);
    if (!hook.toFile().setExecutable(true)) {
      throw new IllegalStateException(hook + " cannot be made a program");
    }
  }

  /** A file at a commit. */
  String file(String commit, String path) throws Exception {
    return git.get("show", commit + ":" + path);
  }
}
