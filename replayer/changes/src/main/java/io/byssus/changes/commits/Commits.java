package io.byssus.changes.commits;

import io.byssus.definitions.DefinitionName;
import io.byssus.model.ByssusException;
import io.byssus.model.FieldChecks;
import io.byssus.model.NamespaceNames;
import io.byssus.proto.changes.v1.AwaitCommitRequest;
import io.byssus.tables.ChangeTopics;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The commits for which a caller waits.
 *
 * @param sources the names of their change sources; empty for all sources of the namespace
 * @param positions the positions that the caller has named, each with its source
 * @param now whether the caller also waits for the present state of a source
 * @param visible whether the caller may describe a definition. Errors show the positions of a
 *     source only to such callers
 */
record Commits(
    Set<String> sources,
    List<Map.Entry<String, DatabasePosition>> positions,
    boolean now,
    Predicate<DefinitionName> visible) {
  private static final int MAX_COMMITS = 32;

  /**
   * Validates a request.
   *
   * @throws ByssusException INVALID_REQUEST
   */
  static Commits of(AwaitCommitRequest request, Predicate<DefinitionName> visible) {
    var fields = new FieldChecks();
    NamespaceNames.problem(request.getNamespace()).ifPresent(p -> fields.problem("namespace", p));
    fields.atMost("commits", request.getCommitsCount(), MAX_COMMITS, "entries long");
    fields.finish();
    Set<String> sources = new HashSet<>();
    List<Map.Entry<String, DatabasePosition>> positions = new ArrayList<>();
    for (int i = 0; i < request.getCommitsCount(); i++) {
      String field = "commits[" + i + "].";
      String source = request.getCommits(i).getSource();
      String text = request.getCommits(i).getPosition();
      NamespaceNames.problem(source).ifPresent(p -> fields.problem(field + "source", p));
      fields.atMost(field + "position", text.length(), DatabasePosition.MAX_LENGTH, "characters");
      fields.finish();
      sources.add(source);
      if (!text.isEmpty() && !text.equalsIgnoreCase("now")) {
        positions.add(
            Map.entry(
                source,
                DatabasePosition.parse(text).orElseThrow(() -> unreadable(field + "position"))));
      }
    }
    return new Commits(
        sources, positions, positions.size() < Math.max(1, request.getCommitsCount()), visible);
  }

  private static ByssusException unreadable(String field) {
    return ByssusException.invalid(
        field,
        "must be 'now', an LSN (0/16B3748), a GTID set without tags (0-1-977, UUID:1-17) or a"
            + " binlog position (binlog.000003:1542)");
  }

  /** Whether the result of a round that began before the call includes these commits. */
  boolean wereIncludedIn(Map<String, List<String>> ends) {
    return !now
        && positions.stream().allMatch(one -> one.getValue().wasIncludedIn(ends.get(one.getKey())));
  }

  /**
   * Describes the first position that lies beyond the end of its database's log.
   *
   * @param ends those ends, by source
   * @throws ByssusException INVALID_REQUEST if a position belongs to another kind of database
   */
  Optional<String> beyond(Map<String, List<String>> ends) {
    for (Map.Entry<String, DatabasePosition> one : positions) {
      List<String> end = ends.get(one.getKey());
      DatabasePosition position = one.getValue();
      if (!position.hasNotationOf(end)) {
        throw ByssusException.invalid(
            "commits",
            "has the position %s, but the database has positions %s; use that form, or 'now'"
                .formatted(
                    position.text(),
                    shown(one.getKey(), "such as ", end).orElse("of another form")));
      }
      if (!position.isIncludedIn(end)) {
        return Optional.of(
            "the log that ChangeSource %s reads ends %sbefore %s; check that the position is from that server"
                .formatted(
                    one.getKey(),
                    shown(one.getKey(), "at ", end).map(text -> text + ", ").orElse(""),
                    position.text()));
      }
    }
    return Optional.empty();
  }

  private Optional<String> shown(String source, String prefix, List<String> end) {
    return Optional.of(prefix + String.join(" or ", end))
        .filter(any -> visible.test(new DefinitionName(ChangeTopics.SOURCE_KIND, source)));
  }
}
