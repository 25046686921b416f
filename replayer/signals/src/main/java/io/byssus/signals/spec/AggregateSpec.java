package io.byssus.signals.spec;

import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.Needs;
import io.byssus.runtime.config.Section;
import io.byssus.tables.TableInput;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Running totals for each key, over the rows of a table or over trailing windows of events.
 *
 * @param events the sources; over a table there is one, whose user is the group key
 * @param by the key of an event, in CEL; empty if it is the event's user, and over a table
 * @param over the windows; empty over a table
 * @param values what is computed, in addition to the count
 * @param keepFor how far back values can be computed for a training set
 * @param partitions of the topics of results; fixed for a generation
 */
public record AggregateSpec(
    List<EventSource> events,
    Optional<String> by,
    List<Window> over,
    List<SessionValue> values,
    Duration keepFor,
    int partitions)
    implements EventSpec {
  /** The name of its kind. */
  public static final String NAME = TableInput.AGGREGATE;

  /** Its kind. */
  public static final DefinitionKind<AggregateSpec> KIND = new Kind();

  /** Begins the own name of each generation's namespace of rows. */
  public static final String ROWS_PREFIX = "_values-";

  /** Begins the own name of each generation's namespace of items. */
  public static final String ITEMS_PREFIX = "_items-";

  /** Items outlast {@link #keepFor} by this long, so that none expires during a read. */
  public static final Duration READ_MARGIN = Duration.ofMinutes(10);

  private static final int MAX_WINDOWS = 5;
  private static final Duration DEFAULT_KEEP_FOR = Duration.ofHours(1);
  private static final Duration MAX_DURATION = Duration.ofDays(36_500);
  private static final Pattern WINDOW = Pattern.compile("[1-9]\\d{0,8}(ms|s|m|h|d)");
  private static final Map<String, Long> UNIT_MS =
      Map.of("ms", 1L, "s", 1_000L, "m", 60_000L, "h", 3_600_000L, "d", 86_400_000L);

  /**
   * A trailing window.
   *
   * @param name its size as the definition writes it, which ends the names of its fields
   */
  public record Window(String name, long sizeMs) {
    static Window parse(String name) {
      String unit = name.replaceAll("\\d", "");
      return new Window(name, Long.parseLong(name.replace(unit, "")) * UNIT_MS.get(unit));
    }
  }

  public AggregateSpec {
    events = List.copyOf(events);
    over = List.copyOf(over);
    values = List.copyOf(values);
  }

  /** The name under which the items of an aggregate over events are served. */
  public static String items(String aggregate) {
    return aggregate + "-items";
  }

  /** Whether it groups the current rows of a table, as opposed to events. */
  public boolean isOverTable() {
    return over.isEmpty();
  }

  @Override
  public Reproduced reproduced() {
    return isOverTable() ? Reproduced.ROWS : Reproduced.NOTHING;
  }

  /** What ends the field names of each window; over a table, one empty text. */
  public List<String> suffixes() {
    return isOverTable() ? List.of("") : over.stream().map(one -> "_" + one.name()).toList();
  }

  /** The size of the longest window. */
  public long longestMs() {
    return over.stream().mapToLong(Window::sizeMs).max().orElse(0);
  }

  /** How long an item is kept after it has left the longest window. */
  @Override
  public Optional<Duration> age() {
    return isOverTable() ? Optional.empty() : Optional.of(keepFor.plus(READ_MARGIN));
  }

  /** A row is deleted when its windows are empty. */
  @Override
  public Optional<Duration> rowAge() {
    return Optional.empty();
  }

  @Override
  public Optional<Duration> lifetime(EventSource source) {
    return age().map(age -> age.plusMillis(longestMs()));
  }

  @Override
  public boolean isKeyedByUser() {
    return !isOverTable() && by.isEmpty();
  }

  @Override
  public boolean hasUsers() {
    return !isOverTable();
  }

  private static final class Kind extends EventKind<AggregateSpec> {
    @Override
    public String name() {
      return NAME;
    }

    @Override
    public Needs needs(String name, AggregateSpec spec) {
      return spec.isOverTable() ? spec.needs(name) : spec.needs(name).serves(items(name));
    }

    @Override
    public Map<String, Integer> settingFormats(AggregateSpec spec) {
      return Map.of(spec.isOverTable() ? "from" : "over", TableInput.FORMAT);
    }

    @Override
    public AggregateSpec read(Section spec) {
      spec.about(
          "maintains totals for each key, over the rows of a table or over trailing windows of"
              + " events");
      AggregateSpec aggregate =
          spec.hasKey("from") && !spec.hasKey("over") ? overTable(spec) : overEvents(spec);
      SessionValue.checkAll(spec, aggregate.values(), aggregate.events(), "count", "until");
      return aggregate;
    }

    private static AggregateSpec overTable(Section spec) {
      for (String key : List.of("user", "sources", "keepFor")) {
        if (spec.hasKey(key)) {
          spec.skip(key);
          spec.problem(key, TableSource.Use.GROUPS.refusal());
        }
      }
      EventSource source = EventSource.read(spec, "by", "the group key", TableSource.Use.GROUPS);
      if (!spec.hasKey("by") && source.input().filter(TableInput::isDerived).isEmpty()) {
        spec.problem("by", "missing: set it to the group key, such as row.customer_id");
      }
      return new AggregateSpec(
          List.of(source),
          Optional.empty(),
          List.of(),
          values(spec, TableSource.ROW_VARIABLES),
          Duration.ZERO,
          SignalSpec.partitions(spec));
    }

    private static AggregateSpec overEvents(Section spec) {
      List<EventSource> events = EventSource.readAll(spec);
      Optional<String> by =
          Expressions.optional(
                  spec,
                  "by",
                  "the key: over a table the group of the variable 'row', and over events by"
                      + " default the user")
              .filter(key -> !events.stream().allMatch(source -> source.user().equals(key)));
      Expressions.checkSourceNames(spec, "by", by.orElse(""), events);
      return new AggregateSpec(
          events,
          by,
          windows(spec),
          values(spec, Expressions.EVENT),
          spec.duration("keepFor", Duration.ZERO, MAX_DURATION)
              .about("over events, how old the times of a training set may be")
              .orElse(DEFAULT_KEEP_FOR),
          SignalSpec.partitions(spec));
    }

    private static List<Window> windows(Section spec) {
      List<String> names =
          spec.allMatching("over", WINDOW, "a duration with one unit, such as 90m or 30d")
              .about(
                  "the sizes of 1 to 5 trailing windows; without it, the current rows of the table"
                      + " in 'from' are aggregated")
              .check(all -> !all.isEmpty() && all.size() <= MAX_WINDOWS, "1 to 5 windows")
              .check(all -> Set.copyOf(all).size() == all.size(), "a list without repetitions")
              .orElse(List.of());
      if (!spec.hasKey("over") && !spec.isDescribing()) {
        spec.problem(
            "over", "missing: list windows such as [1h, 1d], or set 'from' to aggregate a table");
      }
      List<Window> windows =
          names.stream().filter(WINDOW.asMatchPredicate()).map(Window::parse).toList();
      if (windows.stream().anyMatch(window -> window.sizeMs() > MAX_DURATION.toMillis())) {
        spec.problem("over", "has a window of more than " + MAX_DURATION.toDays() + " days");
      }
      return windows;
    }

    private static List<SessionValue> values(Section spec, List<String> variables) {
      return spec.sections("values", one -> SessionValue.read(one, variables))
          .about("the values to compute, in addition to the count")
          .orElse(List.of());
    }
  }
}
