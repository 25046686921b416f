package io.byssus.signals.spec;

import io.byssus.events.TimeFormat;
import io.byssus.runtime.config.Section;
import java.time.Duration;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * When an event happened.
 *
 * @param expression yields a number or a text
 * @param format how to read either
 * @param maxAhead how far in the future the time may lie when the event is read
 */
public record EventTime(String expression, TimeFormat format, Duration maxAhead) {
  static final EventTime DEFAULT =
      new EventTime("event.time", TimeFormat.of(null, null), TimeFormat.MAX_AHEAD);

  private static final Duration MAX_MAX_AHEAD = Duration.ofDays(36_500);

  static EventTime read(Section spec, EventTime defaults) {
    String expression =
        Expressions.read(
            spec, "time", "the event time, as a Unix timestamp or as text", defaults.expression());
    Map<String, TimeUnit> units = new LinkedHashMap<>();
    TimeFormat.UNITS.forEach(unit -> units.put(TimeFormat.name(unit), unit));
    Optional<TimeUnit> unit =
        spec.<TimeUnit>oneOf("timeUnit", units)
            .about("the unit of numeric times; by default milliseconds")
            .optional();
    return new EventTime(
        expression,
        new TimeFormat(unit.or(defaults.format()::unit), zone(spec).or(defaults.format()::zone)),
        spec.duration("maxAhead", Duration.ZERO, MAX_MAX_AHEAD)
            .about(
                "how far in the future an event's time may be; events further ahead become dead"
                    + " letters")
            .orElse(defaults.maxAhead()));
  }

  EventTime withExpression(String other) {
    return new EventTime(other, format, maxAhead);
  }

  private static Optional<ZoneId> zone(Section spec) {
    Optional<String> zone =
        spec.string("timeZone")
            .about(
                "the time zone, such as Europe/Berlin, used to parse event times that lack a UTC"
                    + " offset")
            .optional();
    try {
      return TimeFormat.of(null, zone.orElse(null)).zone();
    } catch (IllegalArgumentException e) {
      spec.problem("timeZone", e.getMessage());
      return Optional.empty();
    }
  }
}
