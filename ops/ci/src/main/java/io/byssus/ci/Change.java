package io.byssus.ci;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The change that a run tests.
 *
 * <p>CI supplies no base commit, so the change is derived from the history. Committer time is
 * divided into periods of four hours, and each period with a commit is one step of the rotation.
 * The change consists of the last two steps, because a series of commits can cross a boundary.
 *
 * @param step the number of periods that contain a commit
 * @param base the commit before the change
 * @param lines the number of changed lines of each changed path
 * @param trailers the values of the change's {@code Test:} trailers
 */
record Change(int step, String base, Map<String, Integer> lines, List<String> trailers) {
  private static final long PERIOD_SECONDS = Duration.ofHours(4).toSeconds();

  /** Reads the change of a checkout, including uncommitted edits of tracked files. */
  static Change read(Path root, Optional<String> givenBase)
      throws IOException, InterruptedException {
    Set<Long> periods = new HashSet<>();
    // A history of at most two steps is compared with its first commit.
    String base = "HEAD";
    for (String commit : git(root, "log", "--first-parent", "--format=%h %ct").lines().toList()) {
      String[] fields = commit.split(" ", 2);
      if (periods.size() <= 2) {
        base = fields[0];
      }
      periods.add(Long.parseLong(fields[1]) / PERIOD_SECONDS);
    }
    base = givenBase.orElse(base);

    Map<String, Integer> lines = new TreeMap<>();
    String files = git(root, "diff", "--numstat", "--no-renames", "-z", base, "--");
    for (String file : files.split("\0", -1)) {
      String[] fields = file.split("\t", 3);
      if (fields.length == 3) {
        boolean binary = fields[0].equals("-");
        lines.put(
            fields[2], binary ? 1 : Integer.parseInt(fields[0]) + Integer.parseInt(fields[1]));
      }
    }
    List<String> trailers =
        git(root, "log", "--format=%(trailers:key=Test,valueonly,unfold)", base + "..HEAD", "--")
            .lines()
            .flatMap(value -> List.of(value.split("[\\s,]+", -1)).stream())
            .filter(name -> !name.isEmpty())
            .distinct()
            .toList();
    return new Change(periods.size(), base, lines, trailers);
  }

  /** Whether the checkout lacks the early history, so that it miscounts the steps. */
  static boolean isShallow(Path root) throws IOException, InterruptedException {
    return git(root, "rev-parse", "--is-shallow-repository").strip().equals("true");
  }

  private static String git(Path root, String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("git", "-c", "log.showSignature=false"));
    command.addAll(List.of(arguments));
    Process git =
        new ProcessBuilder(command)
            .directory(root.toFile())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String output = new String(git.getInputStream().readAllBytes(), UTF_8);
    if (git.waitFor() != 0) {
      throw new IllegalArgumentException(
          "'git %s' failed; the selection needs a git checkout that contains the base commit"
              .formatted(arguments[0]));
    }
    return output;
  }
}
