package io.byssus.cli.suggest;

import io.byssus.keys.TableName;
import io.byssus.tables.origin.Table;
import io.byssus.tables.origin.Table.ForeignKey;
import io.byssus.views.plan.JoinResolver;
import io.byssus.views.spec.ViewJoin;
import io.byssus.views.spec.ViewTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Plans the joins of one view along foreign keys: the rows that its row references, the rows that
 * reference it, and the other side of each many-to-many relation.
 */
final class JoinPlanner {
  /** Allows for a position and timestamps in a link table that has a key of its own. */
  private static final int MAX_LINK_ATTRIBUTES = 3;

  private final Map<ViewTable, Table> tables = new LinkedHashMap<>();
  private final Consumer<String> notes;
  private int planned;

  /**
   * Plans with the captured tables, and passes the reason for each omitted join to {@code notes}.
   */
  JoinPlanner(Map<String, Table> captured, Consumer<String> notes) {
    captured.forEach((name, table) -> tables.put(named(name), table));
    this.notes = notes;
  }

  List<ViewJoin> plan(String table) {
    ViewTable root = named(table);
    Set<String> fields = fieldsOf(root);
    List<ViewJoin> joins = toOneJoins(root, foreignKeys(root), fields);
    for (ViewTable child : tables.keySet()) {
      List<ForeignKey> keys =
          foreignKeys(child).stream().filter(key -> key.target().equals(table)).toList();
      for (ForeignKey key : keys) {
        if (admit(root, join("", child, key, true, List.of()))) {
          String name =
              child.name().table()
                  + (keys.size() > 1 || child.equals(root) ? "_by_" + role(key) : "");
          List<ForeignKey> others =
              foreignKeys(child).stream()
                  .filter(other -> isLink(child) && !other.equals(key))
                  .toList();
          joins.add(
              join(
                  field(name, fields),
                  child,
                  key,
                  true,
                  toOneJoins(child, others, fieldsOf(child))));
        }
      }
    }
    return joins;
  }

  private List<ViewJoin> toOneJoins(ViewTable holder, List<ForeignKey> keys, Set<String> fields) {
    List<ViewJoin> joins = new ArrayList<>();
    for (ForeignKey key : keys) {
      ViewJoin join = join(field(role(key), fields), named(key.target()), key, false, List.of());
      if (admit(holder, join)) {
        joins.add(join);
      }
    }
    return joins;
  }

  private boolean admit(ViewTable above, ViewJoin join) {
    Optional<String> problem = problem(above, join);
    problem.ifPresentOrElse(
        reason ->
            notes.accept(
                "%s is not joined to %s: %s"
                    .formatted(join.table().table(), above.table(), reason)),
        () -> planned++);
    return problem.isEmpty();
  }

  private Optional<String> problem(ViewTable above, ViewJoin join) {
    if (!tables.containsKey(join.table())) {
      return Optional.of("it is not captured");
    }
    if (planned == ViewJoin.MAX_JOINS) {
      return Optional.of("a view has at most " + ViewJoin.MAX_JOINS + " joins");
    }
    if (Stream.concat(join.by().stream(), join.references().stream())
        .anyMatch(column -> column.contains(",") || column.contains(" "))) {
      return Optional.of("the name of a join's column cannot contain a space or a comma");
    }
    return JoinResolver.problems(tables, join, above).stream().findFirst();
  }

  private ViewJoin join(
      String name, ViewTable table, ForeignKey key, boolean many, List<ViewJoin> nested) {
    Table target = tables.getOrDefault(named(key.target()), Table.ABSENT);
    UnaryOperator<String> referenced = column -> target.spelling(key.columns().get(column));
    // In the order of the primary key, the join needs no index.
    List<String> by =
        key.columns().keySet().stream()
            .sorted(
                Comparator.comparing(
                        (String column) -> target.primaryKey().indexOf(referenced.apply(column)))
                    .thenComparing(Comparator.naturalOrder()))
            .toList();
    return new ViewJoin(
        name,
        table,
        many,
        by,
        by.stream().map(referenced).toList(),
        "true",
        Optional.empty(),
        false,
        ViewJoin.UNLIMITED,
        nested);
  }

  private boolean isLink(ViewTable name) {
    Table table = tables.get(name);
    Set<String> linking = new HashSet<>();
    table.foreignKeys().forEach(key -> linking.addAll(key.columns().keySet()));
    long attributes =
        table.columns().keySet().stream()
            .filter(column -> !linking.contains(column) && !table.primaryKey().contains(column))
            .count();
    return linking.containsAll(table.primaryKey())
        || (foreignKeys(name).size() == 2 && attributes <= MAX_LINK_ATTRIBUTES);
  }

  private List<ForeignKey> foreignKeys(ViewTable table) {
    return tables.get(table).foreignKeys().stream()
        .distinct()
        .sorted(Comparator.comparing(JoinPlanner::role).thenComparing(ForeignKey::toString))
        .toList();
  }

  private Set<String> fieldsOf(ViewTable table) {
    return new HashSet<>(tables.get(table).columns().keySet());
  }

  /** What the referenced row is to its holder: {@code author} for the column {@code author_id}. */
  private static String role(ForeignKey key) {
    String column = key.columns().keySet().iterator().next();
    return key.columns().size() > 1 || column.equalsIgnoreCase("id")
        ? TableName.parse(key.target()).table()
        : column.replaceFirst("(?<=.)(_(?i:id)|(?<=[a-z])I[dD])$", "");
  }

  /** Returns an identifier that hides no column and no other join, and adds it to {@code taken}. */
  private static String field(String wanted, Set<String> taken) {
    String base = wanted.replaceAll("\\W", "_").replaceFirst("^\\d", "_$0");
    String name = base;
    for (int attempt = 1; !taken.add(name); attempt++) {
      name = base + "_joined" + (attempt > 1 ? "_" + attempt : "");
    }
    return name;
  }

  private static ViewTable named(String table) {
    return new ViewTable("", table);
  }
}
