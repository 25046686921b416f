package io.byssus.views.plan;

import io.byssus.expressions.ValueType;
import io.byssus.tables.origin.Collation;
import io.byssus.tables.origin.Column;
import io.byssus.tables.origin.ColumnType.Kind;
import io.byssus.tables.origin.Table;
import io.byssus.tables.origin.Table.ForeignKey;
import io.byssus.tables.types.TableType;
import io.byssus.views.pipeline.Comparison;
import io.byssus.views.pipeline.JoinKey;
import io.byssus.views.spec.ViewJoin;
import io.byssus.views.spec.ViewTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Determines which columns the {@code by} columns of one join reference, and how they are compared:
 * those in {@code references}, else those of a declared foreign key, else the primary key.
 */
public final class JoinResolver {
  private final ViewJoin join;
  private final ViewTable holder;
  private final ViewTable target;
  private final Table holderTable;
  private final Table targetTable;
  private final Map<ViewTable, TableType> types;
  private final BiConsumer<String, String> problems;

  /**
   * @param types of the tables; empty in a generation without types
   * @param above the table that the join belongs to
   * @param problems receives the name of a setting and what is wrong with it
   */
  JoinResolver(
      Map<ViewTable, Table> tables,
      Map<ViewTable, TableType> types,
      ViewJoin join,
      ViewTable above,
      BiConsumer<String, String> problems) {
    this.types = types;
    this.join = join;
    this.holder = join.many() ? join.table() : above;
    this.target = join.many() ? above : join.table();
    this.holderTable = tables.get(holder);
    this.targetTable = tables.get(target);
    this.problems = problems;
  }

  /** Returns the join's key; empty after a problem was reported. */
  Optional<JoinKey> resolve() {
    boolean known = has(holder, holderTable, "by", join.by());
    if (!has(target, targetTable, "references", join.references()) || !known) {
      return Optional.empty();
    }
    return referenced().flatMap(this::compare);
  }

  /** Warns if a join defaults to the primary key although a unique column has the name in by. */
  Optional<String> ambiguity() {
    boolean ambiguous =
        join.references().isEmpty()
            && !holder.equals(target)
            && declared().isEmpty()
            && !Set.copyOf(join.by()).equals(Set.copyOf(targetTable.primaryKey()))
            && targetTable.uniqueKeys().contains(Set.copyOf(join.by()));
    return ambiguous
        ? Optional.of(
            "join %s compares %s with the primary key %s of %s, but that table also has the unique key %s, which you may have meant;"
                    .formatted(
                        join.name(), join.by(), targetTable.primaryKey(), target.table(), join.by())
                + " name the intended columns in 'references'")
        : Optional.empty();
  }

  private boolean has(ViewTable name, Table table, String setting, List<String> columns) {
    List<String> missing =
        columns.stream()
            .filter(column -> table.column(column).isEmpty())
            .map(
                column ->
                    table
                        .row(name.table())
                        .problem(column)
                        .orElse(name.input() + " leaves out " + name.table() + "." + column))
            .toList();
    missing.forEach(problem -> problems.accept(setting, problem));
    return missing.isEmpty();
  }

  private List<ForeignKey> foreignKeys() {
    return holderTable.foreignKeys().stream()
        .filter(key -> key.target().equalsIgnoreCase(target.table()))
        .toList();
  }

  /** What the foreign keys over exactly the columns of by reference, in the order of by. */
  private List<List<String>> declared() {
    return foreignKeys().stream()
        .filter(key -> key.columns().keySet().equals(Set.copyOf(join.by())))
        .map(key -> join.by().stream().map(key.columns()::get).map(targetTable::spelling).toList())
        .distinct()
        .toList();
  }

  private Optional<List<String>> referenced() {
    if (!join.references().isEmpty()) {
      return Optional.of(join.references());
    }
    List<List<String>> declared = declared();
    if (declared.size() > 1) {
      return refuse(
          "by",
          "is ambiguous, because it has foreign keys to each of "
              + declared
              + "; name the intended columns in 'references'");
    }
    if (declared.size() == 1) {
      return Optional.of(declared.get(0)).filter(key -> has(target, targetTable, "by", key));
    }
    List<String> primary = targetTable.primaryKey();
    List<String> first = primary.stream().limit(1).toList();
    if (join.by().size() == 1 && isPartitionKey(first)) {
      return Optional.of(first);
    }
    if (primary.size() != join.by().size()) {
      return refuse(
          "by",
          ("%s has the primary key %s; list the same number of columns in 'by', or name other"
                  + " columns to match in 'references'")
              .formatted(target.table(), primary));
    }
    for (int i = 0; i < primary.size(); i++) {
      String column = join.by().get(i);
      List<String> others =
          foreignKeys().stream()
              .flatMap(key -> Optional.ofNullable(key.columns().get(column)).stream())
              .map(targetTable::spelling)
              .toList();
      if (!others.isEmpty() && !others.contains(primary.get(i))) {
        return refuse(
            "by",
            "a foreign key makes %s.%s reference %s.%s, not the primary key column %s; list exactly the foreign key's columns in 'by', or set"
                    .formatted(
                        holder.table(), column, target.table(), others.get(0), primary.get(i))
                + " 'references'");
      }
    }
    return Optional.of(primary);
  }

  private Optional<JoinKey> compare(List<String> referenced) {
    // The partition key alone identifies the record of a namespace that has an empty sort key.
    boolean byKey =
        referenced.equals(targetTable.primaryKey()) || (!join.many() && isPartitionKey(referenced));
    if (!join.many()
        && !byKey
        && targetTable.uniqueKeys().stream().noneMatch(referenced::containsAll)) {
      return refuse(
          join.references().isEmpty() ? "by" : "references",
          "%s of %s is not unique, so several rows can match; add a unique key, or use 'many' instead of 'one'"
              .formatted(referenced, target.table()));
    }
    List<Comparison> comparisons = new ArrayList<>();
    boolean direct = byKey;
    for (int i = 0; i < referenced.size(); i++) {
      Column key = targetTable.column(referenced.get(i)).orElseThrow();
      Optional<Comparison> comparison =
          compare(holderTable.column(join.by().get(i)).orElseThrow(), key);
      comparison.ifPresent(comparisons::add);
      direct &= comparison.filter(each -> yieldsKeyText(each, key)).isPresent();
    }
    if (comparisons.size() < referenced.size()) {
      return Optional.empty();
    }
    return Optional.of(new JoinKey(direct ? List.of() : referenced, comparisons));
  }

  /** Whether the columns are only the partition key of a namespace. */
  private boolean isPartitionKey(List<String> columns) {
    return columns.size() == 1
        && targetTable.primaryKey().indexOf(columns.get(0)) == 0
        && targetTable
            .column(columns.get(0))
            .filter(key -> key.type().kind() == Kind.KEY)
            .isPresent();
  }

  private static boolean yieldsKeyText(Comparison comparison, Column key) {
    return comparison.yieldsKeyText()
        || (comparison.equals(Comparison.NUMBER)
            && Set.of(Kind.INTEGER, Kind.SHORTEST_NUMBER).contains(key.type().kind()));
  }

  /** Whether a result is joined by a number whose text can differ from that of an equal one. */
  private boolean joinsResultByDecimal(Column column, Column key) {
    if (types.isEmpty() || !(holder.isDerived() || target.isDerived())) {
      return false;
    }
    List<ValueType> both = List.of(joinedType(holder, column), joinedType(target, key));
    return both.stream()
            .allMatch(
                type -> type.kind() == ValueType.Kind.DECIMAL || type.equals(ValueType.INTEGER))
        && both.stream()
            .anyMatch(type -> type.kind() == ValueType.Kind.DECIMAL && type.scale() != 0);
  }

  /** A result's field without a type takes the other side's comparison, as an integer does. */
  private ValueType joinedType(ViewTable table, Column column) {
    ValueType type = types.get(table).row().field(column.name());
    return table.isDerived() && type.equals(ValueType.UNKNOWN) ? ValueType.INTEGER : type;
  }

  private Optional<Comparison> compare(Column column, Column key) {
    if (joinsResultByDecimal(column, key)) {
      return Optional.of(Comparison.NUMBER);
    }
    String name = holder.table() + "." + column.name();
    String other = target.table() + "." + key.name();
    Optional<Kind> type = column.type().commonKind(key.type());
    if (type.isEmpty()) {
      return refuse(
          "by",
          name
              + " is "
              + column.type()
              + ", and "
              + other
              + " is "
              + key.type()
              + "; joined columns must have the same type, so change one of them or join by"
              + " others");
    }
    boolean joinable = key.type().kind() != Kind.INCOMPARABLE;
    if (!joinable || column.type().kind() == Kind.INCOMPARABLE) {
      String what = joinable ? name + " is " + column.type() : other + " is " + key.type();
      return refuse("by", what + ", which cannot be used in a join; use another key");
    }
    if (type.get() == Kind.TEXT
        && !List.of(key.collation(), column.collation()).contains(Collation.EXACT)) {
      return collated(column, key, name, other);
    }
    return Optional.of(
        switch (type.get()) {
          case BINARY -> Comparison.BYTES;
          case PADDED_TEXT -> Comparison.PADDED;
          case NUMBER, SHORTEST_NUMBER -> Comparison.NUMBER;
          default -> Comparison.EXACT;
        });
  }

  /** Compares two text columns that both have a collation. */
  private Optional<Comparison> collated(Column column, Column key, String name, String other) {
    Optional<Collation> common =
        key.collation()
            .common(column.collation())
            .filter(collation -> join.many() || collation.distinguishesAllOf(key.collation()));
    if (common.isEmpty()) {
      return refuse(
          "by",
          "%s has the collation %s, and %s has %s; give both the same collation"
              .formatted(name, column.collation().name(), other, key.collation().name()));
    }
    Collation collation = common.get();
    if (collation.isBinary()) {
      return Optional.of(collation.pads() ? Comparison.PADDED : Comparison.EXACT);
    }
    if (!collation.isSupported()) {
      return refuse(
          "by",
          "joins do not support the collation %s, because its sort keys (WEIGHT_STRING) do not agree with SQL's = operator; give %s and %s another collation"
              .formatted(collation.name(), name, other));
    }
    ViewTable owner = collation.equals(key.collation()) ? target : holder;
    return Optional.of(Comparison.collated(owner.source(), collation.name()));
  }

  private <T> Optional<T> refuse(String setting, String problem) {
    problems.accept(setting, problem);
    return Optional.empty();
  }

  /** The reasons why a view would reject a join, without those of its nested joins. */
  public static List<String> problems(
      Map<ViewTable, Table> tables, ViewJoin join, ViewTable above) {
    List<String> found = new ArrayList<>();
    new JoinResolver(tables, Map.of(), join, above, (setting, text) -> found.add(text)).resolve();
    return found;
  }
}
