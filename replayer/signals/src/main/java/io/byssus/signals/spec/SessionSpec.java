package io.byssus.signals.spec;

import io.byssus.definitions.DefinitionKind;
import io.byssus.runtime.config.Section;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Events of a user that belong together, and what they come to.
 *
 * @param events their sources
 * @param gap a session ends when nothing has happened for so long; empty where there are windows
 * @param windows the windows of 'windows' or 'calendar' instead
 * @param values what is computed, beside the number of events
 * @param age how long after its end a session is kept; empty: forever
 * @param partitions of the topic of results; fixed for a generation
 */
public record SessionSpec(
    List<EventSource> events,
    Optional<Duration> gap,
    Optional<Windows> windows,
    List<SessionValue> values,
    Optional<Duration> age,
    int partitions,
    Optional<Publishing> publishing)
    implements EventSpec {
  /** The name of its kind. */
  public static final String NAME = "Session";

  /** Its kind. */
  public static final DefinitionKind<SessionSpec> KIND = new Kind();

  static final Duration SHORTEST = Duration.ofMillis(1);
  static final Duration LONGEST = Duration.ofDays(366);

  public SessionSpec {
    values = List.copyOf(values);
  }

  /** Checks the size and the step of windows, which have the same unit. */
  static void checkStep(Section r, long size, long step) {
    long overlapping = size / Math.max(1, step);
    if (step > size) {
      r.problem("step", "must not be longer than size, or events would fall between windows");
    } else if (overlapping > Windows.MAX_OVERLAP) {
      r.problem(
          "step",
          "puts an event into "
              + overlapping
              + " windows; the limit is 100, so use a longer step or a shorter size");
    }
  }

  @Override
  public SessionSpec withoutPublishing() {
    return new SessionSpec(events, gap, windows, values, age, partitions, Optional.empty());
  }

  @Override
  public List<String> warnings() {
    if (!(windows.orElse(null) instanceof FixedWindows)) {
      return List.of();
    }
    return events.stream()
        .flatMap(source -> source.time().format().zone().stream())
        .filter(zone -> !zone.normalized().equals(ZoneOffset.UTC))
        .limit(1)
        .map(
            zone ->
                "'windows' are aligned to UTC; 'timeZone' applies only to event times without a UTC"
                    + " offset. For the days, weeks or months of "
                    + zone
                    + ", replace 'windows' with 'calendar'")
        .toList();
  }

  @Override
  public Optional<Duration> lifetime(EventSource source) {
    return age.map(kept -> kept.plus(gap.orElseGet(() -> windows.orElseThrow().maxSize())));
  }

  private static final class Kind extends EventKind<SessionSpec> {
    @Override
    public String name() {
      return NAME;
    }

    @Override
    public SessionSpec read(Section spec) {
      spec.about("groups each user's events into sessions and computes aggregates");
      List<EventSource> events = EventSource.readAll(spec);
      Optional<Duration> gap =
          spec.duration("gap", SHORTEST, LONGEST)
              .about("the period of inactivity that ends a session")
              .optional();
      Optional<Windows> fixed = spec.optionalSection("windows", FixedWindows::read);
      Optional<Windows> calendar = spec.optionalSection("calendar", CalendarWindows::read);
      var session =
          new SessionSpec(
              events,
              gap,
              fixed.or(() -> calendar),
              spec.sections("values", one -> SessionValue.read(one, Expressions.EVENT))
                  .about("the aggregates to compute, in addition to the number of events")
                  .orElse(List.of()),
              SignalSpec.keepFor(spec, "how long a session is kept after it ends"),
              SignalSpec.partitions(spec),
              Publishing.read(spec));
      if (Stream.of(gap, fixed, calendar).filter(Optional::isPresent).count() != 1) {
        spec.problem("gap", "exactly one of 'gap', 'windows' and 'calendar' must be set");
      }
      SessionValue.checkAll(spec, session.values(), events, "end", "open", "count");
      return session;
    }
  }
}
