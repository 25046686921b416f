package io.byssus.simulation.types;

import io.byssus.simulation.types.RandomValues.Filter;
import io.byssus.simulation.types.Relation.Output;
import io.byssus.simulation.types.Relation.Shape;
import io.byssus.simulation.types.SqlType.Use;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.StringJoiner;

/** Generates a view of the last relation of a chain, with joins and an index. */
final class RandomView {
  private final Database database;
  private final Random random;
  private final RandomValues values;
  private final List<Relation> chain;
  private final Columns columns = new Columns();
  private final StringJoiner document = new StringJoiner(", ").add("n: row.n");
  private final StringJoiner joins = new StringJoiner(", ");
  private final List<Field> fields = new ArrayList<>();
  private Relation root;
  private String joined = "";

  RandomView(Database database, Random random, List<Relation> chain) {
    this.database = database;
    this.random = random;
    this.values = new RandomValues(database, random);
    this.chain = chain;
    this.root = chain.get(chain.size() - 1);
  }

  Relation named(String name) {
    if (root.kind().equals("Aggregate") && random.nextBoolean()) {
      joinOne(root, chain.get(chain.size() - 2));
    }
    fields.addAll(root.fields());
    // A view refuses to calculate with the key of a result, which is declared as a string.
    fields.removeIf(field -> field.cel().endsWith(Field.KEY));
    for (int i = 0; i < 4; i++) {
      Field value = values.value(fields);
      add("view of " + value.label(), value, Shape.VALUE);
    }
    List<Field> indexable = List.copyOf(columns.fields);
    values
        .comparison(fields)
        .ifPresent(
            test ->
                add(
                    "comparison of " + test.label(),
                    number(
                        test.cel() + " ? 1 : 0",
                        "CASE WHEN " + test.sql() + " THEN 1 ELSE 0 END",
                        false),
                    Shape.VALUE));
    joinMany("m1");
    joinMany("m2");
    Filter filter = values.filter(fields.stream().filter(root.fields()::contains).toList());
    String sql =
        "SELECT r.k1, r.k2, r.n%s FROM %s r%s WHERE %s"
            .formatted(columns.sql(), root.name(), joined, filter.sql());

    Field by = values.pick(indexable);
    Field order = values.pick(indexable);
    Family family = order.family();
    boolean ordered = family != Family.BINARY && family != Family.BOOLEAN;
    String type = family.isNumeric() ? "number" : family == Family.TIME ? "time" : "text";
    String value = order.of("i", "i").sql();
    String found =
        "SELECT %s FROM documents i WHERE %s = %s"
            .formatted(
                database.list(
                    Field.SERIAL.of("i", "i"),
                    (ordered ? "(%1$s) IS NULL, %1$s, ".formatted(value) : "") + "i.k1, i.k2"),
                by.of("i", "i").sql(),
                by.sql());
    columns.outputs.add(
        new Output("index by " + by.label(), Field.SERIAL.as(Relation.FOUND), Shape.LIST));
    return new Relation(
        "View",
        name,
        "%s, where: \"%s\", joins: [%s], document: {%s}, indexes: [{name: i, by: %s%s}]"
            .formatted(
                root.from(),
                filter.cel(),
                joins,
                document,
                by.name(),
                ordered ? ", orderBy: {" + order.name() + ": " + type + "}" : ""),
        "WITH documents AS (%s) SELECT r.*, (%s) AS %s FROM documents r"
            .formatted(sql, found, Relation.FOUND),
        Field.SERIAL,
        columns.outputs,
        columns.fields,
        false);
  }

  private void add(String use, Field value, Shape shape) {
    document.add("%s: \"%s\"".formatted(columns.add(use, value, shape), value.cel()));
  }

  private static Field number(String cel, String sql, boolean total) {
    return new Field(cel, sql, Field.computed(Family.NUMBER), total);
  }

  /** Whether SQL and Byssus can compare two fields as join keys. */
  static boolean areComparable(Field a, Field b) {
    return a.type().equals(b.type())
        || (a.family() == Family.NUMBER && b.family() == Family.NUMBER);
  }

  /** Whether the manual allows a view to join by two fields. */
  private static boolean joins(Relation left, Field a, Relation right, Field b) {
    Use use =
        a.name().equals(Field.KEY) || b.name().equals(Field.KEY) ? Use.JOIN_WITH_KEY : Use.JOIN;
    return a.type().allows(use)
        && b.type().allows(use)
        && (left.isCaptured() && right.isCaptured()
            ? a.type().equals(b.type())
            : areComparable(a, b));
  }

  /** Makes the aggregate's input the root, if one of its fields can be joined with the key. */
  private void joinOne(Relation aggregate, Relation input) {
    List<Field> keys =
        input.fields().stream().filter(by -> joins(input, by, aggregate, aggregate.id())).toList();
    if (!keys.isEmpty()) {
      Field by = values.pick(keys);
      root = input;
      joins.add("{name: o, one: %s, by: %s}".formatted(aggregate.reference(), by.name()));
      joined = " LEFT JOIN %s o ON o.k1 = %s".formatted(aggregate.name(), by.sql());
      aggregate.fields().forEach(field -> fields.add(field.of("row.o", "o")));
    }
  }

  private void joinMany(String name) {
    Relation table = values.pick(chain);
    Field own = values.pick(root.fields());
    List<Field> keys = table.fields().stream().filter(by -> joins(root, own, table, by)).toList();
    if (keys.isEmpty()) {
      return;
    }
    Field by = values.pick(keys);
    Optional<Field> order =
        Optional.of(values.pick(table.fields())).filter(any -> random.nextBoolean());
    boolean descending = random.nextBoolean();
    joins.add(
        "{name: %s, %smany: %s, by: %s, references: %s, descending: %s%s}"
            .formatted(
                name,
                table.isCaptured() ? "from: shop, " : "",
                table.reference(),
                by.name(),
                own.name(),
                descending,
                order.map(field -> ", orderBy: " + field.name()).orElse("")));
    String rows =
        "(SELECT %%s FROM %s m WHERE %s = %s)"
            .formatted(table.name(), by.of("m", "m").sql(), own.sql());
    String each = "row." + name + ".map(m, %s)";
    add(
        "join by " + by.label(),
        number("size(row." + name + ")", rows.formatted("count(*)"), false),
        Shape.VALUE);
    List<String> sorted = new ArrayList<>(List.of("m.k1", "m.k2"));
    order.ifPresent(field -> sorted.add(0, field.of("m", "m").sql()));
    String list = database.list(Field.SERIAL.of("m", "m"), database.order(sorted, descending));
    add(
        order.map(field -> "orderBy " + field.label()).orElse("order by key"),
        number(each.formatted("m.n"), rows.formatted(list), false),
        Shape.LIST);
    Field term = values.pick(table.fields()).of("m", "m");
    if (term.family() == Family.NUMBER) {
      String sum = rows.formatted("coalesce(sum(" + term.sql() + "), 0)");
      add(
          "joined sum of " + term.label(),
          number("sum(" + each.formatted(term.cel()) + ")", sum, true),
          Shape.VALUE);
    }
  }
}
