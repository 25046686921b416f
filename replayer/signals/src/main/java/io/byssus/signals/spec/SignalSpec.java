package io.byssus.signals.spec;

import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.Partitions;
import io.byssus.expressions.CelExpression;
import io.byssus.runtime.config.Section;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Signals of users: each event that counts becomes one.
 *
 * @param events their sources
 * @param join other events that are joined to them
 * @param value what is kept of each, in CEL over the event and, with a join, {@code joined}
 * @param age how long after its event a signal is kept; empty: for ever
 * @param count how many signals of a user are kept, the newest; 0: all
 * @param partitions of the topic of results; fixed for a generation
 */
public record SignalSpec(
    List<EventSource> events,
    Optional<SignalJoin> join,
    String value,
    Optional<Duration> age,
    int count,
    int partitions)
    implements EventSpec {
  /** The name of its kind. */
  public static final String NAME = "Signal";

  /** Its kind. */
  public static final DefinitionKind<SignalSpec> KIND = new Kind();

  /** What {@code value} knows beside the event, where there is a join. */
  public static final String JOINED = CelExpression.JOINED;

  private static final int MOST_KEPT = 1_000;
  private static final Duration LONGEST = Duration.ofDays(36_500);

  @Override
  public List<EventSource> sources() {
    return Stream.concat(events.stream(), join.map(SignalJoin::source).stream()).toList();
  }

  @Override
  public Optional<Duration> lifetime(EventSource source) {
    return join.filter(other -> other.source().equals(source))
        .map(other -> other.within().flatMap(within -> age.map(within::plus)))
        .orElse(age);
  }

  @Override
  public boolean isKeyedByUser() {
    return join.isEmpty() || events.stream().allMatch(one -> one.user().equals(join.get().to()));
  }

  static Optional<Duration> keepFor(Section spec, String about) {
    return spec.duration("keepFor", Duration.ofMillis(1), LONGEST)
        .about(about + "; by default forever")
        .optional();
  }

  static int partitions(Section spec) {
    return Partitions.read(
        spec,
        "the number of Kafka partitions over which users are distributed; if you change it, all"
            + " results are computed again");
  }

  private static final class Kind extends EventKind<SignalSpec> {
    @Override
    public String name() {
      return NAME;
    }

    @Override
    public SignalSpec read(Section spec) {
      spec.about("stores one value (a signal) for each matching event, under the event's user");
      List<EventSource> events = EventSource.readAll(spec);
      Optional<SignalJoin> join = spec.optionalSection("join", SignalJoin::read);
      String value =
          spec.string("value")
              .about(
                  "the value to store, as a CEL expression with the variable 'event'. If 'join' is"
                      + " set, the variable 'joined' lists the matching events")
              .orElse("event");
      Expressions.checked(
          spec, "value", value, join.isPresent() ? List.of("event", JOINED) : Expressions.EVENT);
      Expressions.checkSourceNames(spec, "value", value, events);
      var signal =
          new SignalSpec(
              events,
              join,
              value,
              keepFor(spec, "how long after its event a signal is kept"),
              spec.integer("keepLast", 1, MOST_KEPT)
                  .about("how many of each user's newest signals are kept; by default all")
                  .orElse(0),
              SignalSpec.partitions(spec));
      if (join.isPresent() && signal.count() > 0) {
        spec.problem(
            "keepLast",
            "cannot be combined with 'join'; set 'keepLast' in a second Signal that reads the"
                + " results of this one");
      }
      return signal;
    }
  }
}
