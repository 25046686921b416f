package io.byssus.views.spec;

import io.byssus.keys.KeyExpression;
import io.byssus.runtime.config.Section;
import io.byssus.runtime.config.Setting;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.TableKind.Trait;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Rows that are joined to those of the table above.
 *
 * @param name the field that holds them
 * @param table where they are
 * @param many whether there may be several: they reference the row above. Otherwise the row above
 *     references the joined row
 * @param by the referencing columns
 * @param references the referenced columns, in the order of {@code by}; empty: those of a declared
 *     foreign key, or the primary key
 * @param where which of them count, in CEL over {@code row}
 * @param orderBy the column that orders them; empty: their primary key does
 * @param descending whether the greatest is the first
 * @param limit how many there are at the most
 * @param joins what is joined to them
 */
public record ViewJoin(
    String name,
    ViewTable table,
    boolean many,
    List<String> by,
    List<String> references,
    String where,
    Optional<String> orderBy,
    boolean descending,
    int limit,
    List<ViewJoin> joins) {
  /** The limit of a list whose definition sets none. */
  public static final int UNLIMITED = Integer.MAX_VALUE;

  private static final int MAX_LIMIT = 10_000;
  private static final int DEEPEST = 8;

  /** The most joins of a view, including nested ones. */
  public static final int MAX_JOINS = 50;

  private static final List<String> USER = List.of(KeyExpression.PARTITION_KEY);
  private static final Pattern FIELD = Pattern.compile("[a-zA-Z_][a-zA-Z0-9_]*");
  private static final Pattern NOTHING = Pattern.compile("(?!)");
  private static final Pattern COLUMNS = Pattern.compile("[^, ]+( *, *[^, ]+)*");

  public ViewJoin {
    by = List.copyOf(by);
    references = List.copyOf(references);
    joins = List.copyOf(joins);
  }

  /** This join and all joins below it, depth first. */
  Stream<ViewJoin> withNested() {
    return Stream.concat(Stream.of(this), joins.stream().flatMap(ViewJoin::withNested));
  }

  /**
   * Reads what is joined to a table, on all levels.
   *
   * @param check is given each join
   */
  static List<ViewJoin> readAll(Section spec, ViewTable above, TableCheck check) {
    List<ViewJoin> joins = readAll(spec, above, source(above, Optional.empty()), check, 1);
    long count = joins.stream().flatMap(ViewJoin::withNested).count();
    if (count > MAX_JOINS) {
      spec.problem(
          "joins",
          "there are "
              + count
              + " joins in total, including nested joins; the limit is "
              + MAX_JOINS);
    }
    return joins;
  }

  private static List<ViewJoin> readAll(
      Section spec, ViewTable above, Optional<String> source, TableCheck check, int depth) {
    if (depth > DEEPEST) {
      // Also where an alias leads back to what it stands in.
      spec.matching(
          "joins", NOTHING, "allowed here: joins can be at most " + DEEPEST + " levels deep");
      return List.of();
    }
    List<ViewJoin> joins =
        spec.sections("joins", join -> read(join, above, source, check, depth))
            .about("the tables to join, at most " + DEEPEST + " levels deep")
            .orElse(List.of());
    Set<String> names = new HashSet<>();
    for (ViewJoin join : joins) {
      if (join != null && !names.add(join.name)) {
        spec.problem("joins", "two joins are named " + join.name + "; rename one");
      }
    }
    for (ViewJoin join : joins) {
      if (join != null && !join.many && join.by.stream().anyMatch(names::contains)) {
        spec.problem(
            "joins",
            "a join has the same name as the column "
                + join.by
                + ", and would hide that column from the join that uses it in 'by'; set a different"
                + " 'name'");
      }
    }
    return joins;
  }

  private static ViewJoin read(
      Section join, ViewTable above, Optional<String> source, TableCheck check, int depth) {
    Optional<String> from =
        join.string("from")
            .about(
                "the name of the ChangeSource that captures this table; by default the ChangeSource"
                    + " of the nearest captured ancestor table")
            .optional();
    Optional<String> one =
        ViewTable.readJoined(join, "one")
            .about("the table to join, if each parent row references at most one of its rows")
            .optional();
    Optional<String> many =
        ViewTable.readJoined(join, "many")
            .about(
                "the table to join, if several of its rows can reference one parent row; the rows"
                    + " become a list")
            .optional();
    if (one.isPresent() == many.isPresent()) {
      join.problem(
          one.isPresent() ? "many" : "one",
          one.isPresent()
              ? "only one of 'one' and 'many' may be set"
              : "missing: set 'one' to a table that the parent row references, or 'many' to a"
                  + " table whose rows reference the parent row");
    }
    Optional<String> text = one.or(() -> many);
    String key = one.isPresent() ? "one" : "many";
    ViewTable table =
        text.map(given -> table(join, key, given, from, source)).orElse(ViewTable.INVALID);
    String name = name(join, table);
    Setting<String> columns =
        columns(join, "by")
            .about(
                "the foreign key column of the join. With 'one', it is a column of the parent"
                    + " table; with 'many', it is a column of the joined table. Required, except"
                    + " that 'many: KIND/NAME' defaults to _partition_key");
    List<String> by =
        join.isDescribing() || many.filter(ViewTable::namesResults).isPresent()
            ? columns.optional().map(ViewJoin::split).orElse(USER)
            : split(columns.required());
    List<String> references =
        columns(join, "references")
            .about(
                "the column that 'by' references; by default the column that the database's foreign"
                    + " key references, or the primary key if there is no foreign key")
            .optional()
            .map(ViewJoin::split)
            .orElse(List.of());
    if (!references.isEmpty() && references.size() != by.size()) {
      join.problem("references", "must name as many columns as 'by', which names " + by.size());
      references = List.of();
    }
    if (one.isPresent()) {
      checkOne(join, table, references.isEmpty() ? by.size() == 1 : references.equals(USER));
    }
    ViewJoin joined =
        new ViewJoin(
            name,
            table,
            many.isPresent(),
            by,
            references,
            RowExpression.read(join, "where", "a filter on the joined rows", "true"),
            list(join, "orderBy", many.isPresent(), join.string("orderBy"))
                .about(
                    "the column by which the rows of a 'many' join are sorted; by default their"
                        + " primary key")
                .optional(),
            list(join, "descending", many.isPresent(), join.flag("descending"))
                .about("whether the rows of a 'many' join are sorted in descending order")
                .orElse(false),
            list(join, "limit", many.isPresent(), join.integer("limit", 1, MAX_LIMIT))
                .about(
                    "the maximum number of rows that a 'many' join adds to each parent row; by"
                        + " default all")
                .optional()
                .orElse(UNLIMITED),
            readAll(join, table, source(table, source), check, depth + 1));
    check.checkJoin(join, joined, above);
    return joined;
  }

  /** The default change source of the joins below a table. */
  private static Optional<String> source(ViewTable table, Optional<String> above) {
    return table.isDerived() ? above : Optional.of(table.source());
  }

  private static ViewTable table(
      Section join, String key, String text, Optional<String> from, Optional<String> inherited) {
    if (ViewTable.namesResults(text)) {
      if (from.isPresent()) {
        join.problem("from", "is only allowed for a table of a change source; remove it");
      }
      return ViewTable.results(join, key, text).orElse(ViewTable.INVALID);
    }
    if (from.filter(ViewTable::namesResults).isPresent()) {
      join.problem(
          "from",
          "must be the name of a change source; to join the results of a definition, remove it and"
              + " write '%s: KIND/NAME'".formatted(key));
      return ViewTable.INVALID;
    }
    from.ifPresent(name -> join.refer("from", ChangeSourceSpec.KIND.name(), name));
    if (from.isEmpty() && inherited.isEmpty()) {
      join.problem("from", "missing: set it to the change source that captures " + text);
    }
    return new ViewTable(from.or(() -> inherited).orElse(""), text);
  }

  /** Signals and sessions have no row with an empty sort key, so such a join matches nothing. */
  private static void checkOne(Section join, ViewTable table, boolean byPartitionKey) {
    if (byPartitionKey && Trait.TIME_IN_KEY.holdsFor(table.input())) {
      join.problem(
          "one",
          table.table()
              + " has several rows for each user; for the latest, use 'many' with 'descending:"
              + " true' and 'limit: 1'");
    }
  }

  private static Setting<String> columns(Section join, String key) {
    return join.matching(key, COLUMNS, "a column, or several separated by commas");
  }

  private static List<String> split(String columns) {
    return List.of(columns.trim().split(" *, *"));
  }

  private static String name(Section join, ViewTable table) {
    String own = table.name().table();
    String name =
        join.matching(
                "name", FIELD, "a name of letters, digits and _ that does not start with a digit")
            .about("the field that holds the joined rows; by default the table's name")
            .orElse(own);
    if (!FIELD.matcher(name).matches()) {
      join.problem(
          "name",
          "missing: it is required here, because the table name "
              + own
              + " cannot be the name of a field");
    }
    return name;
  }

  /** A setting that only lists have. */
  private static <T> Setting<T> list(Section join, String key, boolean many, Setting<T> setting) {
    if (!many && setting.optional().isPresent()) {
      join.problem(key, "is only allowed with 'many'");
    }
    return setting;
  }
}
