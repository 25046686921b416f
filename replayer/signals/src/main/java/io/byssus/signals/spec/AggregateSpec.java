package io.byssus.signals.spec;

import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.Needs;
import io.byssus.expressions.ValueType;
import io.byssus.runtime.config.Section;
import io.byssus.tables.TableInput;
import io.byssus.tables.plan.Atomicity;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/**
 * Running totals for each key, over the rows of a table or over trailing windows of events.
 *
 * @param events the sources; over a table there is one, whose user is the group key
 * @param by the key of an event, in CEL; empty if it is the event's user, and over a table
 * @param over the windows, including those that only some values have; empty over a table
 * @param values what is computed, in addition to the count
 * @param keepFor how far back values can be computed for a training set
 * @param partitions of the topics of results; fixed for a generation
 * @param key the type of the keys, as {@link SpecTypes} sets it
 */
public record AggregateSpec(
    List<EventSource> events,
    Optional<String> by,
    List<Window> over,
    List<SessionValue> values,
    Duration keepFor,
    int partitions,
    ValueType key,
    Optional<Atomicity> atomicity,
    Optional<Publishing> publishing)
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

  /** Of the definition and all its values together. */
  private static final int MAX_DISTINCT_WINDOWS = 10;

  /** The name of the window that has all events. */
  private static final String ALL = "all";

  private static final Duration DEFAULT_KEEP_FOR = Duration.ofHours(1);
  private static final Duration MAX_DURATION = Duration.ofDays(36_500);
  private static final Pattern WINDOW = Pattern.compile("[1-9]\\d{0,8}(ms|s|m|h|d)|" + ALL);
  private static final Map<String, Long> UNIT_MS =
      Map.of("ms", 1L, "s", 1_000L, "m", 60_000L, "h", 3_600_000L, "d", 86_400_000L);

  /**
   * A trailing window.
   *
   * @param name its size as the definition writes it, or {@code all}
   */
  public record Window(String name, long sizeMs) {
    /** What ends the names of its fields. */
    public String suffix() {
      return name.equals(ALL) ? "" : "_" + name;
    }

    static Window parse(String name) {
      if (name.equals(ALL)) {
        return new Window(name, MAX_DURATION.toMillis());
      }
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
  public AggregateSpec withoutPublishing() {
    return new AggregateSpec(
        events, by, over, values, keepFor, partitions, key, atomicity, Optional.empty());
  }

  @Override
  public Reproduced reproduced() {
    return isOverTable() ? Reproduced.ROWS : Reproduced.NOTHING;
  }

  /** The windows that have totals; over a table, one that has all rows. */
  public List<Window> windows() {
    return isOverTable() ? List.of(Window.parse(ALL)) : over;
  }

  /** The fields of a key's values, in their order. */
  public Map<String, ValueType> fields() {
    Map<String, ValueType> fields = new LinkedHashMap<>();
    forEachField(fields::put);
    return fields;
  }

  private void forEachField(BiConsumer<String, ValueType> action) {
    for (Window window : windows()) {
      action.accept("count" + window.suffix(), ValueType.INTEGER);
      values.stream()
          .filter(value -> value.isIn(window.name()))
          .forEach(value -> action.accept(value.name() + window.suffix(), value.result()));
    }
  }

  /** Whether its items are stored in a namespace. */
  public boolean hasItems() {
    return !isOverTable() || !keepFor.isZero();
  }

  /**
   * Whether it keeps the earlier versions of a source's events, for training sets. It does not if a
   * version could outlast the request to forget its user, because it counts under another user.
   */
  public boolean keepsVersions(EventSource source) {
    boolean hasUsers =
        source.signal().isPresent()
            || source.table().filter(TableSource::isKeyedByUser).isPresent();
    return isOverTable()
        ? hasItems()
        : SpecTypes.isMutable(source) && !(hasUsers && source.movesUsers());
  }

  /** Whether the rows of a source that have no usable key count as {@link SignalKey#UNASSIGNED}. */
  public boolean collectsUnassigned(EventSource source) {
    return isOverTable()
        || (source.table().isPresent()
            && source.mode() == TableSource.Mode.ROWS
            && (source.readsResults() || by.isPresent()));
  }

  /** Whether a training set can see later commits in a source's events. */
  public boolean lacksVersions(EventSource source) {
    boolean captured =
        source.mode() == TableSource.Mode.ROWS
            && source.input().filter(input -> !input.isDerived()).isPresent();
    // Of all results, only those of a signal do not change as time passes.
    boolean changes = source.readsResults() && source.signalName().isEmpty();
    return (captured || changes || SpecTypes.isMutable(source)) && !keepsVersions(source);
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
    public boolean hasTrials(AggregateSpec spec) {
      return spec.isOverTable();
    }

    @Override
    public Needs needs(String name, AggregateSpec spec) {
      return spec.hasItems() ? spec.needs(name).serves(items(name)) : spec.needs(name);
    }

    @Override
    public AggregateSpec read(Section spec) {
      spec.about(
          "maintains totals for each key, over the rows of a table or over trailing windows of"
              + " events");
      AggregateSpec aggregate =
          spec.hasKey("from") && !spec.hasKey("over") ? overTable(spec) : overEvents(spec);
      SessionValue.checkAll(spec, aggregate.values(), aggregate.events(), "count", "until");
      Set<String> fields = new HashSet<>();
      aggregate.forEachField(
          (field, type) -> {
            if (!fields.add(field) && aggregate.over().contains(Window.parse(ALL))) {
              spec.problem("values", "two results would be named " + field + "; rename a value");
            }
          });
      return aggregate;
    }

    private static AggregateSpec overTable(Section spec) {
      for (String key : List.of("user", "sources")) {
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
          values(spec, TableSource.ROW_VARIABLES, false),
          keepFor(spec, Duration.ZERO),
          SignalSpec.partitions(spec),
          ValueType.UNKNOWN,
          Atomicity.read(spec),
          Publishing.read(spec));
    }

    private static AggregateSpec overEvents(Section spec) {
      List<EventSource> events = EventSource.readAll(spec);
      Optional<String> by =
          Expressions.optional(
                  spec,
                  "by",
                  "the grouping key. For a table, the variable is 'row'. For events, the key is by"
                      + " default the user")
              .filter(key -> !events.stream().allMatch(source -> source.user().equals(key)));
      Expressions.checkSourceNames(spec, "by", by.orElse(""), events);
      List<String> usual =
          windows(
              spec,
              "the sizes of 1 to 5 trailing windows, or 'all' for all events. Omit to aggregate the"
                  + " current rows of the table in 'from'");
      if (!spec.hasKey("over") && !spec.isDescribing()) {
        spec.problem(
            "over",
            "missing: list windows such as [1h, 1d] or [all], or set 'from' to aggregate a table");
      }
      if (Atomicity.read(spec).isPresent()) {
        spec.problem(
            Atomicity.KEY, "cannot be combined with 'over'; events are processed one by one");
      }
      List<SessionValue> values = values(spec, Expressions.EVENT, true);
      Set<String> names = new LinkedHashSet<>(usual);
      values.forEach(value -> names.addAll(value.over()));
      if (names.size() > MAX_DISTINCT_WINDOWS) {
        spec.problem(
            "values",
            "have %d different windows; the limit is %d"
                .formatted(names.size(), MAX_DISTINCT_WINDOWS));
      }
      if (names.size() > usual.size()) {
        values =
            values.stream()
                .map(value -> value.over().isEmpty() ? value.withWindows(usual) : value)
                .toList();
      }
      return new AggregateSpec(
          events,
          by,
          names.stream().map(Window::parse).toList(),
          values,
          keepFor(spec, DEFAULT_KEEP_FOR),
          SignalSpec.partitions(spec),
          ValueType.UNKNOWN,
          Optional.empty(),
          Publishing.read(spec));
    }

    private static Duration keepFor(Section spec, Duration fallback) {
      return spec.duration("keepFor", Duration.ZERO, MAX_DURATION)
          .about(
              "the maximum age of a training set's labels; for aggregates over a table, the default"
                  + " is 0s")
          .orElse(fallback);
    }

    private static List<String> windows(Section spec, String about) {
      List<String> names =
          spec
              .allMatching("over", WINDOW, "a duration with one unit, such as 90m or 30d, or 'all'")
              .about(about)
              .check(all -> !all.isEmpty() && all.size() <= MAX_WINDOWS, "1 to 5 windows")
              .check(all -> Set.copyOf(all).size() == all.size(), "a list without repetitions")
              .orElse(List.of())
              .stream()
              .filter(WINDOW.asMatchPredicate())
              .toList();
      if (names.stream().anyMatch(name -> Window.parse(name).sizeMs() > MAX_DURATION.toMillis())) {
        spec.problem("over", "has a window of more than " + MAX_DURATION.toDays() + " days");
      }
      return names;
    }

    private static List<SessionValue> values(
        Section spec, List<String> variables, boolean hasWindows) {
      return spec.sections(
              "values",
              one -> {
                List<String> own =
                    windows(one, "this value's windows, overriding the definition's 'over'");
                if (!hasWindows && !own.isEmpty()) {
                  one.problem(
                      "over",
                      "needs 'over' and 'time' in the definition too; without them, the table's"
                          + " current rows are aggregated");
                }
                return SessionValue.read(one, variables).withWindows(hasWindows ? own : List.of());
              })
          .about("the values to compute, in addition to the count")
          .orElse(List.of());
    }
  }
}
