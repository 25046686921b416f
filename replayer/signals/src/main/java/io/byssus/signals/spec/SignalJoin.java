package io.byssus.signals.spec;

import io.byssus.runtime.config.Section;
import java.time.Duration;
import java.util.Optional;

/**
 * Other events that are joined to a signal's.
 *
 * @param source the other events; its {@code user} is what they are joined by
 * @param to what a signal's event has to have the same of, in CEL over {@code event}
 * @param within how far apart in time they may be; empty only with {@code latest}
 * @param latest whether only the latest event at or before the signal's event is joined
 * @param unmatched whether an event that nothing is joined to makes a signal, too
 */
public record SignalJoin(
    EventSource source, String to, Optional<Duration> within, boolean latest, boolean unmatched) {
  private static final Duration LONGEST = Duration.ofDays(366);

  static SignalJoin read(Section r) {
    r.about(
        "a second source of events to join with the signal's events. The 'value' expression"
            + " receives the matching events in the list 'joined'");
    boolean latest =
        r.flag("latest")
            .about(
                "whether each event joins only the latest match at or before its own time. For a"
                    + " table, the match is the row as of that time")
            .orElse(false);
    var join =
        new SignalJoin(
            EventSource.read(
                r,
                "by",
                "the join key of the joined events",
                new TableSource.Use(latest, Optional.empty())),
            Expressions.read(
                r,
                "to",
                "the join key of the signal's own events, which is matched against 'by'",
                "event.user"),
            r.duration("within", Duration.ZERO, LONGEST)
                .about(
                    "the maximum time difference between two events that are joined; required"
                        + " unless 'latest' is true")
                .optional(),
            latest,
            r.flag("unmatched")
                .about("whether an event without a match also produces a signal")
                .orElse(false));
    if (join.within().isEmpty() && !join.latest()) {
      r.problem(
          "within",
          "missing: set it to the maximum time between joined events, or set 'latest: true'");
    }
    return join;
  }
}
