package io.byssus.mergequeue.worker;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The trailers of a commit that a queue has made, by which the branch alone identifies it.
 *
 * @param candidate the candidate's name
 * @param commits the commits that landed as this one; the last is the head of the change
 */
record Trailers(String candidate, List<String> commits) {
  /** The committer of every commit that a queue makes. A copy of one has another committer. */
  static final String COMMITTER_EMAIL = "merge-queue@byssus.invalid";

  /** The {@code git log} format that {@link #read} parses. It spans lines, so use {@code -z}. */
  static final String FORMAT = "%ce%n%B";

  private static final String CANDIDATE = "Byssus-Candidate: ";
  private static final String CHANGE = "Byssus-Change: ";
  private static final String INCLUDES = "Byssus-Includes: ";
  private static final String COMMIT = "Byssus-Commit: ";

  /**
   * Returns the lines to append to the message.
   *
   * @param change the queue and the change's number, as in {@code shop/17}
   */
  List<String> lines(String change) {
    int last = commits.size() - 1;
    List<String> lines = new ArrayList<>(List.of(CANDIDATE + candidate, CHANGE + change));
    commits.subList(0, last).forEach(commit -> lines.add(INCLUDES + commit));
    lines.add(COMMIT + commits.get(last));
    return lines;
  }

  /**
   * Finds the last block of trailers; the author's message may contain an earlier one. Git's own
   * trailer parser is not used, because commits of release 262c6f7 can have text after the block.
   */
  static Optional<Trailers> read(String printed) {
    List<String> lines = List.of(printed.split("\n", -1));
    if (!lines.get(0).equals(COMMITTER_EMAIL)) {
      return Optional.empty();
    }
    for (int end = lines.size() - 1; end > 2; end--) {
      if (!lines.get(end).startsWith(COMMIT)) {
        continue;
      }
      int first = end;
      while (first > 2 && lines.get(first - 1).startsWith(INCLUDES)) {
        first--;
      }
      if (lines.get(first - 1).startsWith(CHANGE) && lines.get(first - 2).startsWith(CANDIDATE)) {
        return Optional.of(
            new Trailers(
                value(lines.get(first - 2)),
                lines.subList(first, end + 1).stream().map(Trailers::value).toList()));
      }
    }
    return Optional.empty();
  }

  private static String value(String line) {
    return line.substring(line.indexOf(':') + 1).strip();
  }
}
