package io.byssus.systemtests.answers;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** The results of one {@link Reader}'s query at every commit. Judges the reader's responses. */
final class SqlHistory {
  private final Reader reader;
  private final List<Map<Integer, JsonNode>> commits = new ArrayList<>();

  /** For each key, the earliest commit that the reader may still show. */
  private final Map<Integer, Integer> floors = new HashMap<>();

  SqlHistory(Reader reader) {
    this.reader = reader;
  }

  void add(Map<Integer, JsonNode> rows) {
    commits.add(!commits.isEmpty() && rows.equals(present()) ? present() : rows);
  }

  Map<Integer, JsonNode> present() {
    return commits.getLast();
  }

  /**
   * Checks that each value equals SQL at a commit, and that no key returns to an earlier commit.
   * That applies to marked responses too, because a held result keeps its last right value.
   *
   * @return the first wrong value
   */
  Optional<String> check(Read read) {
    // The mark of an index that omits a document takes a second. Waits still require it.
    boolean marked = read.isMarked() || reader == Reader.INDEX;
    for (var entry : read.values().entrySet()) {
      int id = entry.getKey();
      if (reader.mayMixCommits(id)) {
        continue;
      }
      int floor = floors.getOrDefault(id, 0);
      int commit =
          IntStream.range(floor, commits.size())
              .filter(each -> matches(commits.get(each), id, read, marked))
              .findFirst()
              .orElse(-1);
      if (commit < 0) {
        return Optional.of(
            "%s, and it was not so at any commit from %d to %d; the read %s"
                .formatted(describe(id, read), floor, commits.size() - 1, read.describeMarks()));
      }
      // An index can lag behind the documents that it returns.
      if (reader != Reader.INDEX) {
        floors.put(id, commit);
      }
    }
    return Optional.empty();
  }

  /** Returns the first value that differs from SQL at the last commit. */
  Optional<String> differenceFromPresent(Read read) {
    return read.values().keySet().stream()
        .filter(id -> !matches(present(), id, read, read.isMarked()))
        .findFirst()
        .map(id -> describe(id, read));
  }

  /** Records that the reader has confirmed the last commit. */
  void confirmPresent() {
    reader.ids().forEach(id -> floors.put(id, commits.size() - 1));
  }

  private static boolean matches(Map<Integer, JsonNode> rows, int id, Read read, boolean marked) {
    return Values.matches(rows.getOrDefault(id, Values.ABSENT), read.values().get(id), marked);
  }

  private String describe(int id, Read read) {
    return "key %d is %s, but in SQL it is %s"
        .formatted(
            id,
            Values.show(read.values().get(id)),
            Values.show(present().getOrDefault(id, Values.ABSENT)));
  }
}
