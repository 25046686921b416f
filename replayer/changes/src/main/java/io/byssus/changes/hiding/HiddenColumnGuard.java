package io.byssus.changes.hiding;

import static io.byssus.changes.hiding.ColumnHistory.lower;

import io.byssus.changes.database.ColumnNotice;
import io.byssus.changes.database.ColumnNotice.Columns;
import io.byssus.changes.hiding.ColumnHistory.Table;
import io.byssus.keys.TableName;
import io.byssus.tables.TablePattern;
import io.byssus.tables.TablePatterns;
import io.byssus.tables.TableSelection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which tables are withheld, because a column that the definition does not hide may contain
 * the values of one that it hides. The definition hides columns by name; the guard follows their
 * values through renames and into copies. It does no I/O. Not thread-safe.
 *
 * <p>The rules are listed in ops/docs/details/hidden-columns.md. The guard never masks a column
 * itself; see decision 0057.
 */
public final class HiddenColumnGuard {
  private static final String QUERY = "a hidden column, selected by CREATE TABLE ... SELECT";

  private final TableSelection selection;
  private final List<String> entries;
  private final Map<String, String> origins = new TreeMap<>();
  private final ColumnMatcher matcher = new ColumnMatcher(origins);
  private final Set<String> exposed = new TreeSet<>();
  private final Map<TableName, Table> tables = new LinkedHashMap<>();
  private boolean started;
  private boolean unsaved;

  /**
   * Creates a guard.
   *
   * @param stored the last result of {@link #save}; null if there is none
   */
  public HiddenColumnGuard(TableSelection selection, Map<String, ?> stored) {
    this.selection = selection;
    entries = Stream.concat(selection.leftOut().stream(), selection.masked().stream()).toList();
    if (stored != null) {
      ColumnHistory history = ColumnHistory.of(stored);
      origins.putAll(history.origins());
      exposed.addAll(history.exposed());
      history.tables().forEach(table -> tables.put(table.name(), table));
      started = true;
    }
  }

  /** Whether the generation hides columns, and has not {@link #start}ed before. */
  public boolean needsHistory() {
    return !started && !entries.isEmpty();
  }

  /** Takes the state of an earlier generation, without the doubts that this definition resolves. */
  public void inherit(Map<String, ?> stored, Map<TableName, Columns> current) {
    ColumnHistory earlier = ColumnHistory.of(stored);
    for (Table old : earlier.tables()) {
      boolean named = selection.names(old.name());
      if (selection.selects(old.name()) && (!named || earlier.names(old.name()))) {
        Table table = table(old.name(), old.columns(), old.doubts());
        table.doubts().keySet().removeAll(old.hidden());
        table.doubts().values().removeIf(origin -> named && !isHidden(origin));
        table.doubts().keySet().stream()
            .filter(earlier.origins()::containsKey)
            .forEach(column -> origins.putIfAbsent(column, table.doubts().get(column)));
        put(table);
      }
    }
    for (TableName name : List.copyOf(tables.keySet())) {
      if (current.containsKey(name)) {
        define(name, current.get(name), false);
      } else {
        // The table may only be locked. Its doubts then apply when the stream reports it.
        gone(name);
      }
    }
  }

  private boolean isHidden(String origin) {
    return origin.equals(QUERY) || new TablePatterns(entries).matchIgnoringCase(origin);
  }

  /**
   * Takes the tables that exist when the task starts.
   *
   * @param resumes whether the stream continues from an offset, and so reports what has changed
   * @param captured the tables that a release without this guard has captured; they stay captured
   */
  public void start(Map<TableName, Columns> current, boolean resumes, Set<TableName> captured) {
    if (entries.isEmpty()) {
      return;
    }
    if (!started) {
      started = true;
      unsaved = true;
      startWithoutHistory(current, captured);
    } else if (!resumes) {
      compareWith(current);
    }
  }

  /** Without the log, any new table may be a vanished one under another name. */
  private void compareWith(Map<TableName, Columns> current) {
    List<Table> vanished =
        tables.values().stream().filter(t -> !t.gone() && !current.containsKey(t.name())).toList();
    List<TableName> added = current.keySet().stream().filter(t -> !tables.containsKey(t)).toList();
    vanished.forEach(table -> gone(table.name()));
    current.forEach((name, columns) -> define(name, columns, false));
    added.forEach(
        name -> vanished.forEach(old -> matcher.doubtRenamedInCopy(tables.get(name), old)));
  }

  /** Existing tables often share a column name by chance, so a name alone raises no doubt here. */
  private void startWithoutHistory(Map<TableName, Columns> current, Set<TableName> captured) {
    current.forEach((name, columns) -> put(table(name, columns, doubts(name))));
    Map<String, String> ofMissingTables = new HashMap<>();
    for (String entry : entries) {
      int dot = entry.lastIndexOf('.');
      String column = lower(entry.substring(dot + 1));
      var owner = new TablePatterns(List.of(entry.substring(0, dot)));
      if (!TablePattern.isPattern(column)) {
        origins.putIfAbsent(column, entry);
        if (current.keySet().stream().noneMatch(t -> owner.matchIgnoringCase(t.toString()))) {
          ofMissingTables.put(column, entry);
        }
      }
    }
    for (Table table : List.copyOf(tables.values())) {
      if (!captured.contains(table.name()) && !selection.names(table.name())) {
        matcher.doubt(
            table, table.visible(), resemblesHidingTable(table) ? origins : ofMissingTables);
      }
    }
    // The stream of an earlier release may be behind the statement that added a hidden column.
    tables.replaceAll(
        (name, t) ->
            captured.contains(name) && t.columns().id().isEmpty()
                ? t.withoutHidden(t.hidden())
                : t);
  }

  /** Takes a notice of the stream, and returns the tables whose {@link #obstacle} has changed. */
  public List<TableName> apply(TableName table, ColumnNotice.Event event) {
    if (entries.isEmpty()) {
      return List.of();
    }
    // A statement may affect the original of a shadow table, or spell a name in another case.
    Supplier<Map<TableName, String>> obstacles =
        () -> event instanceof Columns ? withheld(Set.of(table)) : withheld();
    Map<TableName, String> before = obstacles.get();
    if (event instanceof Columns columns) {
      define(table, columns, columns.id().isEmpty());
    } else if (event instanceof ColumnNotice.Renamed renamed) {
      rename(table, renamed.newNames());
    } else if (event instanceof ColumnNotice.CreatedFromQuery created) {
      createFromQuery(table, created.names());
    }
    Map<TableName, String> after = obstacles.get();
    return Stream.concat(before.keySet().stream(), after.keySet().stream())
        .distinct()
        .filter(name -> !Objects.equals(before.get(name), after.get(name)))
        .toList();
  }

  /** Takes note that a table was dropped or renamed. */
  public void gone(TableName name) {
    Table table = tables.get(name);
    if (table != null && !table.gone()) {
      unsaved = true;
      // A migration may rename another table to this name next.
      if (!table.doubts().isEmpty()
          || table.columns().names().stream().anyMatch(origins::containsKey)) {
        tables.put(name, table.asGone());
      } else {
        tables.remove(name);
      }
    }
  }

  /**
   * Records the columns of a table.
   *
   * @param logged whether the stream has reported every statement that renamed a column
   */
  private void define(TableName name, Columns columns, boolean logged) {
    Table before = tables.get(name);
    if (before != null && !before.gone() && before.columns().equals(lower(columns))) {
      return;
    }
    Table now = table(name, columns, doubts(name));
    List<String> added = new ArrayList<>(now.visible());
    if (before != null) {
      added.removeAll(before.columns().names());
    }
    String id = columns.id();
    List<Table> same =
        tables.values().stream().filter(t -> !id.isEmpty() && t.columns().id().equals(id)).toList();
    same.forEach(earlier -> matcher.doubt(now, now.visible(), earlier.originsByIndex(now)));
    if (before != null && !same.contains(before)) {
      matcher.doubtSuccessors(before, now, added, logged);
    }
    boolean isNew = before == null || before.gone() || !before.columns().id().equals(id);
    if (!added.isEmpty()) {
      copyDoubts(now, added, isNew);
    }
    if (isNew && !selection.names(name)) {
      matcher.doubt(now, added, origins);
    } else if (before == null || before.gone()) {
      matcher.doubt(now, added.stream().filter(this::isDisplaced).toList(), origins);
    }
    if (resemblesHidingTable(now) && (before == null || !resemblesHidingTable(before))) {
      matcher.doubt(now, now.visible(), origins);
    }
    if (before == null) {
      tables.values().stream()
          .filter(original -> original.isPartOfName(name))
          .forEach(original -> matcher.doubtRenamedInCopy(now, original));
    }
    put(now);
  }

  /** Passes on the doubts of a table that has replaced this one, or of which this is a new copy. */
  private void copyDoubts(Table now, List<String> added, boolean isNew) {
    for (Table other : tables.values()) {
      List<String> doubtful = added.stream().filter(other.doubts()::containsKey).toList();
      if (!doubtful.isEmpty()
          && (other.present().equals(now.present())
              || (isNew && !selection.names(now.name()) && other.isOriginalOf(now)))) {
        doubtful.forEach(c -> now.doubts().putIfAbsent(c, other.doubts().get(c)));
      }
    }
  }

  /** Whether hidden values have left a table or a column, and were last seen under this name. */
  private boolean isDisplaced(String column) {
    return exposed.contains(column)
        || tables.values().stream().anyMatch(t -> t.gone() && t.origin(column) != null);
  }

  /** Whether a table has a column with a hidden name, and is probably a copy of its owner. */
  private boolean resemblesHidingTable(Table table) {
    List<String> visible = table.visible();
    return visible.stream().anyMatch(origins::containsKey)
        && tables.values().stream()
            .filter(other -> !other.name().equals(table.name()))
            .filter(other -> visible.stream().anyMatch(c -> holdsHiddenValues(other, c)))
            .anyMatch(other -> other.isOriginalOf(table));
  }

  private boolean holdsHiddenValues(Table table, String column) {
    return table.hidden().contains(column)
        || (exposed.contains(column) && table.doubts().containsKey(column));
  }

  private void rename(TableName name, Map<String, String> spelled) {
    Map<String, String> newNames = new HashMap<>();
    spelled.forEach((old, now) -> newNames.put(lower(old), lower(now)));
    Optional<Table> known = find(name).filter(table -> !table.gone());
    Map<String, String> moved = new HashMap<>();
    newNames.forEach(
        (old, now) -> {
          String origin =
              selection.hides(name, old)
                  ? name + "." + old
                  : known
                      .filter(t -> t.present().contains(old))
                      .map(Table::doubts)
                      .orElse(origins)
                      .get(old);
          if (origin != null && !now.isEmpty() && !now.equals(old)) {
            moved.put(now, origin);
          }
        });
    unsaved |= !moved.isEmpty();
    moved.forEach(origins::putIfAbsent);
    moved.keySet().stream().filter(c -> !selection.hides(name, c)).forEach(exposed::add);
    if (known.isPresent()) {
      Table before = known.get();
      List<String> names =
          before.columns().names().stream()
              .map(c -> newNames.getOrDefault(c, c))
              .filter(c -> !c.isEmpty())
              .toList();
      Table now = table(before.name(), new Columns("", names), before.doubts());
      now.doubts().putAll(moved);
      put(now);
    } else {
      // A shadow table takes the place of its original later, and no notice marks that moment.
      for (Table original : List.copyOf(tables.values())) {
        if (!original.hidden().isEmpty() && original.isPartOfName(name)) {
          original.doubts().putAll(moved);
          tables.put(original.name(), original.withoutHidden(newNames.keySet()));
          unsaved = true;
        }
      }
    }
  }

  /** A column name that no table has is an alias, which may stand for any column. */
  private void createFromQuery(TableName name, List<String> columns) {
    Set<String> known =
        tables.values().stream().flatMap(t -> t.visible().stream()).collect(Collectors.toSet());
    Optional<Table> before = find(name);
    Table now =
        table(
            before.map(Table::name).orElse(name),
            new Columns("", columns),
            before.map(Table::doubts).orElse(Map.of()));
    matcher.doubtAll(now, now.visible().stream().filter(c -> !known.contains(c)).toList(), QUERY);
    matcher.doubt(now, now.visible(), origins);
    put(now);
  }

  /** A statement may spell the name of a table in another letter case. */
  private Optional<Table> find(TableName name) {
    return Stream.concat(Stream.ofNullable(tables.get(name)), tables.values().stream())
        .filter(table -> table.name().toString().equalsIgnoreCase(name.toString()))
        .findFirst();
  }

  private Table table(TableName name, Columns columns, Map<String, String> doubts) {
    Columns lower = lower(columns);
    List<String> hidden =
        lower.names().stream().filter(c -> !c.isEmpty() && selection.hides(name, c)).toList();
    return new Table(name, lower, hidden, new TreeMap<>(doubts), false);
  }

  private Map<String, String> doubts(TableName name) {
    return tables.containsKey(name) ? tables.get(name).doubts() : Map.of();
  }

  private void put(Table table) {
    table.hidden().forEach(column -> origins.putIfAbsent(column, table.origin(column)));
    tables.put(table.name(), table);
    unsaved = true;
  }

  /** Returns why a table is withheld, with the next step. */
  public Optional<String> obstacle(TableName name) {
    return Optional.ofNullable(tables.get(name))
        .filter(table -> !table.gone())
        .flatMap(table -> table.obstacle(selection.names(name)));
  }

  /** As {@link #obstacle(TableName)}, for columns that the stream may not have reported yet. */
  public Optional<String> obstacle(TableName name, Columns current) {
    if (current.id().isEmpty() && !ColumnHistory.explains(tables.get(name), lower(current))) {
      return Optional.of(ColumnHistory.UNREPORTED);
    }
    define(name, current, false);
    return obstacle(name);
  }

  /** The columns for which a table is withheld, in lower case. */
  public List<String> doubtful(TableName name) {
    return tables.containsKey(name) ? tables.get(name).doubtful() : List.of();
  }

  /** The withheld tables, with the reasons. */
  public Map<TableName, String> withheld() {
    return withheld(tables.keySet());
  }

  private Map<TableName, String> withheld(Set<TableName> names) {
    Map<TableName, String> withheld = new LinkedHashMap<>();
    names.forEach(name -> obstacle(name).ifPresent(why -> withheld.put(name, why)));
    return withheld;
  }

  /** Returns the state as a Kafka Connect offset, if it has changed since the last call. */
  public Optional<Map<String, ?>> save() {
    if (!unsaved) {
      return Optional.empty();
    }
    unsaved = false;
    return Optional.of(
        new ColumnHistory(selection.tables(), origins, exposed, List.copyOf(tables.values()))
            .toOffset());
  }
}
