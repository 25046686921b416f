package io.byssus.signals.topology;

import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.topology.UserRules.RowName;
import io.byssus.signals.topology.UserRules.Span;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/**
 * What an event changes in the row of its user and in the results. It is computed before anything
 * is sent or stored: so an event with which that fails changes nothing.
 */
final class RowUpdate {
  private final UserRules rules;
  private final int mostBytes;
  private final String user;
  private final UserRow row;
  private final Map<RowName, String> changes = new HashMap<>();
  private long dueMs = Long.MAX_VALUE;

  /**
   * @param mostBytes how large the events of a row may be
   * @param row to be changed, and stored afterwards
   */
  RowUpdate(UserRules rules, int mostBytes, String user, UserRow row) {
    this.rules = rules;
    this.mostBytes = mostBytes;
    this.user = user;
    this.row = row;
  }

  /** The results that change; null: there is none any more. */
  Map<RowName, String> changes() {
    return changes;
  }

  /** When they change next by time alone. */
  long dueMs() {
    return dueMs;
  }

  /** Takes an event. */
  void add(KeptEvent event) throws BadEventException {
    if (event.timeMs() <= row.sealedMs) {
      throw new BadEventException(
          "it came too late: its user has had so many events that results up to "
              + SignalKey.time(row.sealedMs)
              + " are final");
    }
    List<KeptEvent> earlier = new ArrayList<>(row.events());
    int place = row.add(event, rules.order());
    Span after = rules.concerned(row.events(), place);
    boolean known = earlier.size() == row.events().size();
    Span before = new Span(after.from(), known ? after.to() : after.to() - 1);
    change(
        rules.results(user, before.of(earlier), row.toldMs),
        rules.results(user, after.of(row.events()), row.toldMs));
    dueMs = rules.due(after.of(row.events()), row.toldMs);
    forget();
  }

  /** Lets time go on. */
  void reach(long nowMs) {
    Map<RowName, String> sent = rules.results(user, row.events(), row.toldMs);
    row.toldMs = Math.max(nowMs, row.toldMs);
    change(sent, rules.results(user, row.events(), row.toldMs));
    dueMs = rules.due(row.events(), row.toldMs);
  }

  private void change(Map<RowName, String> sent, Map<RowName, String> wanted) {
    sent.keySet().stream()
        .filter(name -> !wanted.containsKey(name))
        .forEach(name -> changes.put(name, null));
    wanted.forEach(
        (name, json) -> {
          if (!json.equals(sent.get(name))) {
            changes.put(name, json);
          }
        });
  }

  /** Keeps the row small. */
  private void forget() throws BadEventException {
    boolean deletes = rules.mostEvents() < Integer.MAX_VALUE;
    if (deletes) {
      row.forgetValues();
      row.forgetOldest(Math.max(0, row.events().size() - rules.mostEvents()));
    }
    while (row.eventBytes() > mostBytes && row.events().size() > 1) {
      if (deletes) {
        int half = row.events().size() / 2;
        change(rules.results(user, row.events().subList(0, half), row.toldMs), Map.of());
        row.forgetOldest(half);
      } else if (!close() && !thin()) {
        throw new BadEventException(
            "its user has too many events that belong together: "
                + mostBytes
                + " bytes are kept of each user");
      }
    }
  }

  /**
   * Ends what the oldest events have a part in, and forgets them: about half, so that it is rarely
   * done. Returns whether there are any without which the newest results stay right.
   */
  private boolean close() {
    List<KeptEvent> all = row.events();
    int half = all.size() / 2;
    long newest = all.get(all.size() - 1).timeMs();
    OptionalInt oldest =
        IntStream.concat(
                IntStream.range(0, half).map(fewer -> half - fewer),
                IntStream.range(half + 1, all.size()))
            .filter(count -> rules.concernedUntil(all, count) < newest)
            .findFirst();
    if (oldest.isEmpty()) {
      return false;
    }
    long until = rules.concernedUntil(all, oldest.getAsInt());
    if (rules.due(all, row.toldMs) <= until + 1) {
      reach(until + 1);
    }
    row.sealedMs = Math.max(until, row.sealedMs);
    row.forgetOldest(oldest.getAsInt());
    return true;
  }

  /** Forgets those of the older half that make no difference; returns whether there are any. */
  private boolean thin() {
    List<KeptEvent> all = row.events();
    int half = all.size() / 2;
    List<KeptEvent> needed = new ArrayList<>(all.subList(0, 1));
    for (int i = 1; i < half; i++) {
      if (!rules.isNeedless(needed.get(needed.size() - 1), all.get(i), all.get(i + 1))) {
        needed.add(all.get(i));
      }
    }
    if (needed.size() >= half) {
      return false;
    }
    row.sealedMs = Math.max(all.get(half).timeMs(), row.sealedMs);
    row.replaceOldest(half, needed);
    return true;
  }
}
