package io.byssus.signals.spec;

import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.Needs;
import io.byssus.runtime.config.Section;
import io.byssus.tables.plan.Atomicity;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Users who have done something lately.
 *
 * @param events their sources
 * @param enter which events make their user a member, in CEL
 * @param exit which events end that; empty: none
 * @param lasts how long a user is a member after the last event that makes him one; 100 years with
 *     'while', where each matching row enters
 * @param age how long after its end a membership is kept; empty: forever
 * @param partitions of the topics of results; fixed for a generation
 */
public record SegmentSpec(
    List<EventSource> events,
    String enter,
    Optional<String> exit,
    Duration lasts,
    Optional<Duration> age,
    int partitions,
    Optional<Atomicity> atomicity)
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

  /** A membership starts at the snapshot that finds its row. */
  @Override
  public Reproduced reproduced() {
    return followsRows() ? Reproduced.KEYS : Reproduced.NOTHING;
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

  private static final class Kind extends EventKind<SegmentSpec> {
    @Override
    public String name() {
      return NAME;
    }

    @Override
    public String tableNamespace(String name) {
      return members(name);
    }

    @Override
    public Needs needs(String name, SegmentSpec spec) {
      return spec.needs(name).serves(members(name));
    }

    @Override
    public SegmentSpec read(Section spec) {
      spec.about(
          "maintains the set of users who have recently had an event that matches 'enter', or who"
              + " have a row that matches 'while'");
      Optional<String> condition =
          spec.string("while")
              .about(
                  "the condition that a row of the 'from' table must meet for its user to be a"
                      + " member, as a CEL expression with the variable 'row'; replaces 'enter',"
                      + " 'exit' and 'lasts'")
              .optional()
              .map(text -> Expressions.checked(spec, "while", text, TableSource.ROW_VARIABLES));
      var segment =
          new SegmentSpec(
              EventSource.readAll(spec, new TableSource.Use(false, condition)),
              Expressions.optional(
                      spec,
                      "enter",
                      "required without 'while': the condition under which an event adds its user"
                          + " to the segment")
                  .orElse("true"),
              Expressions.optional(
                  spec,
                  "exit",
                  "the condition under which an event removes its user from the segment"),
              spec.duration("lasts", Duration.ofMillis(1), LONGEST)
                  .about(
                      "required without 'while': how long a user remains a member after the last"
                          + " matching event")
                  .optional()
                  .orElse(LONGEST),
              SignalSpec.keepFor(spec, "how long a membership is kept after it ends"),
              SignalSpec.partitions(spec),
              Atomicity.read(spec));
      Expressions.checkSourceNames(spec, "enter", segment.enter(), segment.events());
      Expressions.checkSourceNames(spec, "exit", segment.exit().orElse(""), segment.events());
      Expressions.checkSourceNames(spec, "while", condition.orElse(""), segment.events());
      if (!spec.isDescribing()) {
        checkSettings(spec, segment);
      }
      return segment;
    }

    private static void checkSettings(Section spec, SegmentSpec segment) {
      if (!spec.hasKey("while")) {
        if (spec.hasKey(Atomicity.KEY)) {
          spec.problem(
              Atomicity.KEY, "is only allowed with 'while'; events are processed one by one");
        }
        Stream.of("enter", "lasts")
            .filter(key -> !spec.hasKey(key))
            .forEach(
                key ->
                    spec.problem(key, "missing: set 'enter' and 'lasts', or 'from' and 'while'"));
        return;
      }
      Stream.of("enter", "exit", "lasts")
          .filter(spec::hasKey)
          .forEach(key -> spec.problem(key, "cannot be combined with 'while'; remove one of them"));
      if (segment.events().stream()
          .anyMatch(one -> one.table().isEmpty() && !one.name().isEmpty())) {
        spec.problem(
            "while", "needs a table as each source: set 'from', or use 'enter' and 'lasts'");
      }
    }
  }
}
