package io.byssus.signals.spec;

import io.byssus.runtime.config.Section;
import java.time.Duration;

/**
 * Other events that are joined to a signal's.
 *
 * @param source the other events; its {@code user} is what they are joined by
 * @param to what a signal's event has to have the same of, in CEL over {@code event}
 * @param within how far apart in time they may be
 * @param unmatched whether an event that nothing is joined to makes a signal, too
 */
public record SignalJoin(EventSource source, String to, Duration within, boolean unmatched) {
  private static final Duration LONGEST = Duration.ofDays(366);

  static SignalJoin read(Section r) {
    r.about("other events, which value knows as the list joined");
    return new SignalJoin(
        EventSource.read(r, "by", "what the other events are joined by"),
        Expressions.read(r, "to", "what the signal's event has to have the same of", "event.user"),
        r.duration("within", Duration.ZERO, LONGEST)
            .about("how far apart in time they may be")
            .required(),
        r.flag("unmatched")
            .about("whether an event that nothing is joined to makes a signal, too")
            .orElse(false));
  }
}
