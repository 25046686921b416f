package io.byssus.systemtests.counting;

import io.byssus.systemtests.counting.Inbox.Arrival;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The comparison of one consumer's events with the application's journal.
 *
 * @param problems lost, invented and reordered changes, and repetitions that are not allowed
 */
record Tally(Map<Action, Counts> counts, List<String> problems) {
  private static final int SHOWN = 5;

  /**
   * Compares.
   *
   * @param warnings the periods that the definitions' warnings name
   * @param mayRepeat the changes that may arrive again, though never after a later one of their key
   */
  static Tally of(
      List<Change> journal, Inbox inbox, Set<MissedPeriod> warnings, Predicate<Change> mayRepeat) {
    return of(journal, inbox, warnings, mayRepeat, false);
  }

  /**
   * Compares.
   *
   * @param knownRowsOnly whether the consumer gets no deletion of a row that it has never received
   */
  static Tally of(
      List<Change> journal,
      Inbox inbox,
      Set<MissedPeriod> warnings,
      Predicate<Change> mayRepeat,
      boolean knownRowsOnly) {
    Map<RowState, Change> committed = new HashMap<>();
    journal.forEach(change -> committed.put(change.state(), change));
    Map<String, List<Object>> found = new HashMap<>();
    Map<RowState, Integer> arrivals = new HashMap<>();
    Map<Integer, Integer> latest = new HashMap<>();
    for (Arrival arrival : inbox.arrivals()) {
      RowState state = arrival.state();
      Change change = committed.get(state);
      if (change == null) {
        add(found, "never committed", state);
      } else if (arrival.ignored()) {
        arrivals.computeIfPresent(state, (same, times) -> times + 1);
      } else {
        if (arrivals.merge(state, 1, Integer::sum) > 1 && !mayRepeat.test(change)) {
          add(found, "repeated in " + change.action(), state);
        }
        if (latest.merge(state.key(), state.number(), Math::max) > state.number()) {
          add(found, "out of order in " + change.action(), state);
        }
      }
    }

    Map<Action, Counts> counts = new EnumMap<>(Action.class);
    // The rows whose insert and all later changes were excused.
    Set<Integer> unknown = new HashSet<>();
    for (Change change : journal) {
      int times = arrivals.getOrDefault(change.state(), 0);
      boolean inGap =
          change.action().mayMissChanges()
              && warnings.stream().anyMatch(period -> period.covers(change));
      boolean ofUnknown =
          knownRowsOnly && change.kind() == Change.Kind.DELETE && unknown.contains(change.key());
      boolean warned = times == 0 && (inGap || ofUnknown);
      if (!warned) {
        unknown.remove(change.key());
      } else if (change.kind() == Change.Kind.INSERT) {
        unknown.add(change.key());
      }
      var one = new Counts(1, Math.min(times, 1), Math.max(times - 1, 0), warned ? 1 : 0);
      counts.merge(change.action(), one, Counts::plus);
      if (one.lost() > 0) {
        add(found, "lost in " + change.action(), change.state() + " at " + change.ended());
      }
    }

    List<String> problems = new ArrayList<>(inbox.violations());
    found.forEach(
        (what, all) ->
            problems.add(all.size() + " " + what + ": " + all.stream().limit(SHOWN).toList()));
    return new Tally(counts, problems);
  }

  private static void add(Map<String, List<Object>> found, String what, Object example) {
    found.computeIfAbsent(what, absent -> new ArrayList<>()).add(example);
  }

  Counts total() {
    return counts.values().stream().reduce(Counts.NONE, Counts::plus);
  }
}
