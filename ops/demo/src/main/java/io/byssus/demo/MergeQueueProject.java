package io.byssus.demo;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A small project in a git repository of its own, with changes by several authors. Its files define
 * functions and use them; what is used has to be defined somewhere, as its check finds out.
 */
public final class MergeQueueProject {
  private static final List<String> AUTHORS =
      List.of("Ada", "Grace", "Edsger", "Barbara", "Donald");
  private static final long FIRST_SECOND = 1_790_000_000L;

  private static final String CHECK =
      """
      #!/bin/sh
      # What is used has to be defined.
      if [ "$BYSSUS_ATTEMPT" = 1 ] && git diff --name-only HEAD^1 HEAD | grep -q '^flaky/'; then
        echo 'connection reset by peer'
        exit 1
      fi
      awk '
        /^define / { defined[$2] = 1 }
        /^use / { used[$2] = FILENAME }
        END {
          for (name in used)
            if (!(name in defined)) {
              print used[name] " uses " name ", which is not defined"
              bad = 1
            }
          exit bad
        }' src/*.txt
      """;

  private final Path repository;
  private final List<Proposal> proposals;

  /** What is particular about a change. */
  public enum Kind {
    /** Nothing: it lands. */
    PLAIN,
    /** Changes the same line as the one before it of this kind. */
    CONFLICT,
    /** Passes alone, and so does the one before it of this kind; together they do not. */
    CLASH,
    /** Its check fails the first time, for no reason. */
    FLAKY,
    /** Its check always fails. */
    BROKEN
  }

  /**
   * A change that somebody wants to land.
   *
   * @param commit its commit
   * @param lands whether it lands where all are enqueued in this order
   */
  public record Proposal(String commit, String title, String author, Kind kind, boolean lands) {}

  private MergeQueueProject(Path repository, List<Proposal> proposals) {
    this.repository = repository;
    this.proposals = proposals;
  }

  /** Makes the repository, with a branch {@code main} and a change of each of these kinds. */
  public static MergeQueueProject create(Path repository, List<Kind> kinds)
      throws IOException, InterruptedException {
    Files.createDirectories(repository);
    git(repository, "", "init", "--quiet", "--bare", "--initial-branch=main", ".");
    StringBuilder stream = new StringBuilder();
    commit(stream, "main", "Begin", AUTHORS.get(0), 0);
    file(stream, "check.sh", CHECK);
    file(stream, "src/base.txt", "define base\n");
    for (int i = 0; i < kinds.size(); i++) {
      file(stream, "notes/" + i + ".txt", "nobody has written anything here\n");
      file(stream, "src/library-" + i + ".txt", "define old" + i + "\n");
    }
    Map<Kind, Integer> unpaired = new HashMap<>();
    List<Boolean> lands = new ArrayList<>();
    for (int i = 0; i < kinds.size(); i++) {
      Kind kind = kinds.get(i);
      commit(stream, "change-" + i, title(kind, i), AUTHORS.get(i % AUTHORS.size()), i + 1);
      stream.append("from refs/heads/main\n");
      addFunction(stream, kind, i);
      Integer other = unpaired.remove(kind);
      switch (kind) {
        case PLAIN, FLAKY, BROKEN -> {}
        case CONFLICT ->
            file(
                stream,
                "notes/" + (other == null ? i : other) + ".txt",
                "function " + i + " is explained here\n");
        case CLASH ->
            file(
                stream,
                other == null ? "src/library-" + i + ".txt" : "src/caller-" + i + ".txt",
                other == null ? "define new" + i + "\n" : "use old" + other + "\n");
      }
      boolean pairs = kind == Kind.CONFLICT || kind == Kind.CLASH;
      if (pairs && other == null) {
        unpaired.put(kind, i);
      }
      lands.add(kind != Kind.BROKEN && (!pairs || other == null));
    }
    git(repository, stream.toString(), "fast-import", "--quiet");
    List<Proposal> proposals = new ArrayList<>();
    for (int i = 0; i < kinds.size(); i++) {
      proposals.add(
          new Proposal(
              git(repository, "", "rev-parse", "refs/heads/change-" + i),
              title(kinds.get(i), i),
              AUTHORS.get(i % AUTHORS.size()),
              kinds.get(i),
              lands.get(i)));
    }
    return new MergeQueueProject(repository, List.copyOf(proposals));
  }

  private static String title(Kind kind, int number) {
    return switch (kind) {
      case PLAIN -> "Add function " + number;
      case CONFLICT -> "Add function " + number + " and a note";
      case CLASH -> "Change the library for function " + number;
      case FLAKY -> "Add function " + number + ", which needs the network";
      case BROKEN -> "Add function " + number + ", which is incomplete";
    };
  }

  private static void commit(
      StringBuilder stream, String branch, String message, String author, int second) {
    String who = author + " <" + author.toLowerCase(java.util.Locale.ROOT) + "@example.com> ";
    String when = FIRST_SECOND + second + " +0000\n";
    stream.append("commit refs/heads/").append(branch).append('\n');
    stream.append("author ").append(who).append(when);
    stream.append("committer ").append(who).append(when);
    data(stream, message);
  }

  private static void file(StringBuilder stream, String path, String text) {
    stream.append("M 100644 inline ").append(path).append('\n');
    data(stream, text);
  }

  private static void data(StringBuilder stream, String text) {
    stream.append("data ").append(text.length()).append('\n').append(text).append('\n');
  }

  /** The repository's folder. */
  public Path repository() {
    return repository;
  }

  /** The changes, in the order in which they are to be enqueued. */
  public List<Proposal> proposals() {
    return proposals;
  }

  /** The definition of a queue for it. */
  public String definition(String name) {
    return """
    apiVersion: byssus/v1
    kind: MergeQueue
    metadata: {name: %s}
    spec:
      repository: %s
      depth: 12
      checks:
        - {name: build, command: sh check.sh, timeout: 1m}
    """
        .formatted(name, repository);
  }

  /**
   * Adds a change on top of the branch.
   *
   * @param kind PLAIN, FLAKY or BROKEN
   * @param number a number that no other change has
   */
  Proposal propose(Kind kind, int number, String author) throws IOException, InterruptedException {
    StringBuilder stream = new StringBuilder();
    commit(stream, "change-" + number, title(kind, number), author, number);
    stream.append("from refs/heads/main^0\n");
    addFunction(stream, kind, number);
    git(repository, stream.toString(), "fast-import", "--quiet");
    String commit = git(repository, "", "rev-parse", "refs/heads/change-" + number);
    return new Proposal(commit, title(kind, number), author, kind, kind != Kind.BROKEN);
  }

  private static void addFunction(StringBuilder stream, Kind kind, int i) {
    file(stream, "src/function-" + i + ".txt", "define function" + i + "\nuse base\n");
    if (kind == Kind.FLAKY) {
      file(stream, "flaky/" + i, "its check needs the network\n");
    } else if (kind == Kind.BROKEN) {
      file(stream, "src/broken-" + i + ".txt", "use nothing" + i + "\n");
    }
  }

  /** Adds a commit to the branch past the queue, as somebody in a hurry does; its id. */
  public String pushByHand(int number) throws IOException, InterruptedException {
    String main = git(repository, "", "rev-parse", "refs/heads/main");
    StringBuilder stream = new StringBuilder();
    commit(stream, "hand-" + number, "Push a fix directly to the branch", "Linus", 10_000 + number);
    stream.append("from ").append(main).append('\n');
    file(stream, "src/hand-" + number + ".txt", "define hand" + number + "\n");
    git(repository, stream.toString(), "fast-import", "--quiet");
    String commit = git(repository, "", "rev-parse", "refs/heads/hand-" + number);
    git(repository, "", "update-ref", "refs/heads/main", commit, main);
    return commit;
  }

  /** Runs git in a folder, with some input; returns its output. */
  public static String git(Path folder, String input, String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("git"));
    command.addAll(List.of(arguments));
    Path output = Files.createTempFile("byssus-git-", ".txt");
    try {
      Process process =
          new ProcessBuilder(command)
              .directory(folder.toFile())
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      try (OutputStream in = process.getOutputStream()) {
        in.write(input.getBytes(StandardCharsets.UTF_8));
      }
      boolean ended = process.waitFor(Patience.STILL.toSeconds(), TimeUnit.SECONDS);
      String said = Files.readString(output).strip();
      if (!ended || process.exitValue() != 0) {
        process.destroyForcibly();
        throw new IOException("git " + arguments[0] + " failed: " + said);
      }
      return said;
    } finally {
      Files.delete(output);
    }
  }
}
