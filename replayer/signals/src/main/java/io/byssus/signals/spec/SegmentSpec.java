package io.byssus.signals.spec;

import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.Needs;
import io.byssus.runtime.config.Section;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Users who have done something lately.
 *
 * @param events their sources
 * @param enter which events make their user a member, in CEL
 * @param exit which events end that; empty: none
 * @param lasts how long a user is a member after the last event that makes him one
 * @param age how long after its end a membership is kept; empty: forever
 * @param partitions of the topics of results; fixed for a generation
 */
public record SegmentSpec(
    List<EventSource> events,
    String enter,
    Optional<String> exit,
    Duration lasts,
    Optional<Duration> age,
    int partitions)
    implements EventSpec {
  /** The name of its kind. */
  public static final String NAME = "Segment";

  /** Its kind. */
  public static final DefinitionKind<SegmentSpec> KIND = new Kind();

  /** Begins the own name of each generation's namespace of members. */
  public static final String MEMBERS_PREFIX = "_members-";

  private static final Duration LONGEST = Duration.ofDays(36_500);

  /** The name under which the members of a segment are served. */
  public static String members(String segment) {
    return segment + "-members";
  }

  /** The table holds the current members, which are deleted when they leave. */
  @Override
  public Optional<Duration> rowAge() {
    return Optional.empty();
  }

  @Override
  public Optional<Duration> lifetime(EventSource source) {
    return age.map(lasts::plus);
  }

  private static final class Kind implements DefinitionKind<SegmentSpec> {
    @Override
    public String name() {
      return NAME;
    }

    @Override
    public Needs needs(String name, SegmentSpec spec) {
      return spec.needs(name).serves(members(name));
    }

    @Override
    public SegmentSpec read(Section spec) {
      spec.about("maintains the set of users who have recently had an event that matches 'enter'");
      var segment =
          new SegmentSpec(
              EventSource.readAll(spec),
              Expressions.required(
                  spec, "enter", "the condition under which an event adds its user to the segment"),
              Expressions.optional(
                  spec,
                  "exit",
                  "the condition under which an event removes its user from the segment"),
              spec.duration("lasts", Duration.ofMillis(1), LONGEST)
                  .about("how long a user remains a member after the last matching event")
                  .required(),
              SignalSpec.keepFor(spec, "how long a membership is kept after it ends"),
              SignalSpec.partitions(spec));
      Expressions.checkSourceNames(spec, "enter", segment.enter(), segment.events());
      Expressions.checkSourceNames(spec, "exit", segment.exit().orElse(""), segment.events());
      return segment;
    }
  }
}
