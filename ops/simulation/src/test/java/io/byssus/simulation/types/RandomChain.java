package io.byssus.simulation.types;

import io.byssus.simulation.types.RandomValues.Filter;
import io.byssus.simulation.types.Relation.Output;
import io.byssus.simulation.types.Relation.Shape;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Function;

/**
 * Generates one to three definitions, each of which reads the previous one. The time of an event
 * follows from its {@code n}, and each user has one session.
 */
final class RandomChain {
  private static final String TIME =
      "time: \"%d + event.n\"".formatted(RandomTable.COMMIT_MS - 1_000);
  private static final List<String> FUNCTIONS =
      List.of("count", "sum", "sum", "avg", "min", "max", "distinct", "top", "last");

  private final Database database;
  private final Random random;
  private final RandomValues values;
  private final List<Relation> chain = new ArrayList<>();

  private RandomChain(Database database, Random random) {
    this.database = database;
    this.random = random;
    this.values = new RandomValues(database, random);
  }

  /** The table, followed by the definitions. */
  static List<Relation> of(Relation table, Database database, Random random) {
    var generator = new RandomChain(database, random);
    generator.chain.add(table);
    for (int left = Math.min(3, 1 + random.nextInt(5)); left > 0; left--) {
      generator.chain.add(generator.next(left == 1));
    }
    return generator.chain;
  }

  private Relation next(boolean last) {
    String name = "d" + chain.size();
    Relation input = chain.get(chain.size() - 1);
    return switch (random.nextInt(last ? 13 : 12)) {
      case 0, 1, 2 -> groups("Aggregate", name, input, "");
      case 3 -> groups("Aggregate", name, input, "over: [all]");
      case 4 -> groups("Session", name, input, "gap: 1h");
      case 5 -> signal(name, input, false);
      case 6 -> signal(name, input, true);
      case 12 -> segment(name, input);
      default -> new RandomView(database, random, chain).named(name);
    };
  }

  /** An aggregate or session; {@code window} is empty over a table. */
  private Relation groups(String kind, String name, Relation input, String window) {
    boolean events = !window.isEmpty();
    Field key = values.pick(input.fields());
    Filter filter = values.hasKey(key).and(values.filter(input.fields()));
    var columns = new Columns();
    var specs = new StringJoiner(", ").add("{name: n, compute: min, of: row.n}");
    columns.addKey(key);
    for (int i = 0; i < 6; i++) {
      String function = values.pick(FUNCTIONS);
      Field of = values.value(input.fields());
      if (of.family().isNumeric() || !Set.of("sum", "avg").contains(function)) {
        specs.add(
            "{name: %s, compute: %s, of: \"%s\", most: %d}"
                .formatted(
                    compute(function, of, events, columns),
                    function,
                    of.cel(),
                    function.equals("top") ? 100 : Shape.MAX_ITEMS));
      }
    }
    columns.add("count", "groups by " + key.label(), number("count(*)", false), Shape.VALUE);
    String spec =
        "%s, %s: %s, where: \"%s\", values: [%s]"
            .formatted(input.from(), events ? "user" : "by", key.cel(), filter.cel(), specs);
    String sql =
        "SELECT %s AS k1, 0 AS k2, min(r.n) AS n%s FROM %s r WHERE %s GROUP BY %s"
            .formatted(key.sql(), columns.sql(), input.name(), filter.sql(), key.sql());
    return new Relation(
        kind,
        name,
        events ? overEvents(spec) + ", " + window + ", " + TIME : spec,
        sql,
        key.as(Field.KEY),
        columns.outputs,
        columns.fields,
        events);
  }

  private static String overEvents(String spec) {
    return spec.replace("row.", "event.");
  }

  private static Field number(String sql, boolean total) {
    return new Field("", sql, Field.computed(Family.NUMBER), total);
  }

  private String compute(String function, Field of, boolean events, Columns columns) {
    String use = function + " of " + of.label();
    Function<String, Field> like = sql -> new Field("", sql, of.type(), of.total());
    return switch (function) {
      case "count" -> columns.add(use, number("count(" + of.sql() + ")", false), Shape.VALUE);
      case "distinct" ->
          columns.add(use, number("count(DISTINCT " + of.sql() + ")", false), Shape.VALUE);
      case "sum" ->
          columns.add(
              use,
              number("coalesce(sum(" + of.sql() + "), 0)", true),
              of.family() == Family.FLOAT ? Shape.ROUNDED : Shape.VALUE);
      // MySQL's own mean of 40 digits overflows.
      case "avg" ->
          columns.add(
              use,
              number("CAST(sum($) AS DOUBLE PRECISION) / count($)".replace("$", of.sql()), true),
              Shape.ROUNDED);
      case "top" -> columns.add(use, like.apply(database.list(of, "r.n")), Shape.COUNTS);
      case "last" ->
          columns.add(
              events ? use : "last by key",
              like.apply(database.list(of, events ? "r.n DESC" : "r.k1 DESC, r.k2 DESC")),
              Shape.PREFIX);
      default -> columns.add(use, like.apply(database.extreme(function, of.sql())), Shape.VALUE);
    };
  }

  private Relation signal(String name, Relation input, boolean joins) {
    Field user = values.pick(input.fields());
    Filter filter = values.hasKey(user).and(values.filter(input.fields()));
    var columns = new Columns();
    var value = new StringJoiner(", ").add("'n': row.n");
    columns.addKey(user);
    columns.outputs.add(new Output("user of " + user.label(), user.as(Field.KEY), Shape.VALUE));
    for (int i = 0; i < 4; i++) {
      Field one = values.value(input.fields());
      value.add(
          "'%s': %s"
              .formatted(columns.add("signal of " + one.label(), one, Shape.VALUE), one.cel()));
    }
    String join = "";
    if (joins) {
      Field to = values.pick(input.fields());
      Field by =
          values.pick(
              input.fields().stream().filter(one -> RandomView.areComparable(to, one)).toList());
      Field term = values.pick(input.fields());
      Filter keyed = values.hasKey(by);
      filter = filter.and(values.hasKey(to));
      join =
          ", join: {%s, %s, where: \"%s\", by: %s, to: %s, within: 1h, unmatched: true}"
              .formatted(input.from(), TIME, keyed.cel(), by.cel(), to.cel());
      String matches =
          "(SELECT %%s FROM %s j WHERE %s = %s)"
              .formatted(input.name(), by.of("j", "j").sql(), to.sql());
      Field count = number(matches.formatted("count(*)"), false);
      value.add(
          "'%s': size(joined)"
              .formatted(columns.add("signal join by " + to.label(), count, Shape.VALUE)));
      if (term.family() == Family.NUMBER) {
        Field item = term.of("j", "j");
        Field sum = number(matches.formatted("coalesce(sum(" + item.sql() + "), 0)"), true);
        value.add(
            "'%s': sum(joined.map(j, %s))"
                .formatted(
                    columns.add("joined sum of " + term.label(), sum, Shape.VALUE), item.cel()));
      }
    }
    String spec =
        "%s, %s, user: %s, where: \"%s\", value: \"{%s}\"%s"
            .formatted(input.from(), TIME, user.cel(), filter.cel(), value, join);
    String sql =
        "SELECT %s AS k1, r.n AS k2, r.n%s FROM %s r WHERE %s"
            .formatted(user.sql(), columns.sql(), input.name(), filter.sql());
    return new Relation(
        "Signal", name, overEvents(spec), sql, Field.SERIAL, columns.outputs, columns.fields, true);
  }

  private Relation segment(String name, Relation input) {
    Field user = values.pick(input.fields());
    Filter filter = values.hasKey(user).and(values.filter(input.fields()));
    return new Relation(
        "Segment",
        name,
        "%s, user: %s, while: \"%s\"".formatted(input.from(), user.cel(), filter.cel()),
        "SELECT DISTINCT %s AS %s FROM %s r WHERE %s"
            .formatted(user.sql(), Field.KEY, input.name(), filter.sql()),
        user.as(Field.KEY),
        List.of(),
        List.of(),
        false);
  }
}
