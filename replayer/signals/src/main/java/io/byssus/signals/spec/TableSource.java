package io.byssus.signals.spec;

import io.byssus.definitions.DefinitionName;
import io.byssus.expressions.CelExpression;
import io.byssus.keys.TableName;
import io.byssus.runtime.config.Section;
import io.byssus.tables.TableInput;
import io.byssus.tables.TableKind.Trait;
import io.byssus.tables.dynamodb.DynamoDbOrigin;
import io.byssus.tables.namespace.NamespaceOrigin;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A table as a source of events. See decision 0068.
 *
 * @param changes the kinds of change that are events; empty unless the mode is {@link Mode#CHANGES}
 * @param condition a segment's {@code while}, in CEL over {@link #ROW_VARIABLES}; {@code true} in
 *     an Aggregate over a table
 */
public record TableSource(
    TableInput input, Mode mode, Set<String> changes, Optional<String> condition) {
  public static final String INSERT = "insert";
  public static final String UPDATE = "update";
  public static final String DELETE = "delete";

  /** The variable that holds the row, in a segment with {@code while}. */
  public static final String ROW = "row";

  /** The variables of the expressions in a segment with {@code while}. */
  public static final List<String> ROW_VARIABLES =
      List.of(ROW, CelExpression.EVENT, CelExpression.KAFKA, CelExpression.SOURCE);

  /** The user of a derived row, unless the definition sets another. */
  public static final String PARTITION_KEY = "event._partition_key";

  private static final Pattern TABLE = Pattern.compile("[^.*]+[.][^.*]+");
  private static final Pattern CHANGE = Pattern.compile(String.join("|", INSERT, UPDATE, DELETE));

  /** How a table's records become events. */
  public enum Mode {
    /** Each row is an event at the time that {@code time} returns. */
    ROWS,
    /** Each change is an event at its commit time. */
    CHANGES,
    /** Each state of a row is valid from the change that produced it until the next one. */
    VERSIONS
  }

  /**
   * What the definition does with a source.
   *
   * @param latest whether it is the source of a join with {@code latest}
   * @param condition the segment's {@code while}
   * @param refusal the problem of the settings that a condition excludes
   */
  record Use(boolean latest, Optional<String> condition, String refusal) {
    static final Use EVENTS = new Use(false, Optional.empty());

    /** The rows of an Aggregate over a table. */
    static final Use GROUPS =
        new Use(
            false,
            Optional.of("true"),
            "is only allowed with 'over'; without it, the table's current rows are aggregated");

    Use(boolean latest, Optional<String> condition) {
      this(
          latest,
          condition,
          "cannot be combined with 'while', which follows every change of a row");
    }
  }

  public TableSource {
    changes = Set.copyOf(changes);
  }

  /** Reads 'from', 'table' and 'changes'; empty if 'from' is absent or invalid. */
  static Optional<TableSource> read(Section spec, Use use) {
    Optional<DefinitionName> from =
        TableInput.setting(spec, "from")
            .optional()
            .flatMap(text -> TableInput.reference(spec, "from", text));
    Optional<String> table =
        spec.matching("table", TABLE, "DATABASE.TABLE, such as shop.bookings")
            .about("the captured table whose rows are read, if 'from' names a ChangeSource")
            .optional();
    List<String> changes =
        spec.allMatching("changes", CHANGE, "insert, update or delete")
            .about(
                "the types of row change that become events, timestamped at commit; by default each"
                    + " row is one event")
            .check(kinds -> !kinds.isEmpty(), "at least one of insert, update and delete")
            .orElse(List.of());
    if (from.isEmpty()) {
      if (!spec.hasKey("from")) {
        refuse(spec, "is only allowed with 'from'", "table", "changes");
      }
      return Optional.empty();
    }
    boolean derived = TableInput.isDerived(from.get());
    if (derived) {
      refuse(spec, "remove it; " + from.get() + " has only one table", "table");
    } else if (!spec.hasKey("table")) {
      spec.problem(
          "table",
          "missing: set it to a table that " + from.get() + " captures, such as shop.bookings");
    }
    TableInput input =
        derived
            ? TableInput.derived(from.get())
            : TableInput.captured(from.get().name(), TableName.parse(table.orElse(".")));
    Mode mode = Mode.ROWS;
    if (use.condition().isPresent()) {
      mode = Mode.VERSIONS;
      refuse(spec, use.refusal(), "changes", "time", "id");
    } else if (!changes.isEmpty()) {
      mode = Mode.CHANGES;
      refuse(
          spec,
          "cannot be combined with 'changes': a change is an event at its commit time",
          "time");
    } else if (use.latest() && !spec.hasKey("time") && !hasTimeInKey(input)) {
      mode = Mode.VERSIONS;
      refuse(
          spec,
          "is only allowed with 'time' or 'changes'; otherwise 'latest' joins the row as it was at"
              + " the time of the event",
          "within",
          "id");
    }
    return Optional.of(new TableSource(input, mode, Set.copyOf(changes), use.condition()));
  }

  private static void refuse(Section spec, String problem, String... keys) {
    Stream.of(keys).filter(spec::hasKey).forEach(key -> spec.problem(key, problem));
  }

  /** Whether the rows are those of a signal or session, whose sort keys begin with their time. */
  public boolean hasTimeInKey() {
    return hasTimeInKey(input);
  }

  private static boolean hasTimeInKey(TableInput input) {
    return Trait.TIME_IN_KEY.holdsFor(input.from());
  }

  /** Whether every row has every column, as in a SQL database. */
  public boolean hasFixedColumns() {
    return !input.isDerived()
        && !List.of(NamespaceOrigin.DATABASE, DynamoDbOrigin.DATABASE)
            .contains(input.table().database());
  }

  /** Whether the partition key of each row is its user. */
  public boolean isKeyedByUser() {
    return Trait.KEYED_BY_USER.holdsFor(input.from());
  }

  /** The expression for a row's time if the definition sets none; empty for the usual default. */
  Optional<String> defaultTime() {
    return isKeyedByUser()
        ? Optional.of(hasTimeInKey(input) ? "event._sort_key.substring(0, 24)" : "event.since")
        : Optional.empty();
  }

  /** Whether the results depend on past states of the rows, which compaction removes. */
  public boolean needsHistory() {
    return mode != Mode.ROWS && condition.isEmpty();
  }
}
