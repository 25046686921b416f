package io.byssus.simulation.graph;

import io.byssus.simulation.graph.Input.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Predicate;

/** Generates a view with up to two joins. The document's number depends on all joined rows. */
final class RandomView {
  private final Random random;
  private final Function<Predicate<Input>, Input> pick;
  private final Input root;
  private final List<Input> inputs = new ArrayList<>();
  private final List<String> edges = new ArrayList<>();
  private final List<String> joins = new ArrayList<>();
  private String number;
  private String listed = "[]";
  private String oneSql = "0";
  private String manySql = "[]::STRUCT(k VARCHAR, n BIGINT)[]";

  RandomView(Random random, Function<Predicate<Input>, Input> pick) {
    this.random = random;
    this.pick = pick;
    boolean captured = random.nextInt(4) == 0;
    root = pick.apply(one -> captured ? one.kind() == Kind.TABLE : one.kind() != Kind.TOPIC);
    number = root.number("row");
    read(root, "View");
    if (random.nextInt(3) > 0) {
      joinOne();
    }
    if (random.nextInt(3) > 0) {
      joinMany();
    }
  }

  private void read(Input input, String use) {
    inputs.add(input);
    edges.add(input.kind().text + " -> " + use);
  }

  private static String from(Input table) {
    return table.isDerived() ? "" : "from: shop, ";
  }

  private void joinOne() {
    Input table = pick.apply(one -> one.kind() != Kind.TOPIC && !one.compositeKey());
    read(table, "one join");
    boolean byItem = root.kind() != Kind.SEGMENT && random.nextBoolean();
    joins.add(
        "{name: one, %sone: %s, by: %s}"
            .formatted(from(table), table.reference(), byItem ? "item" : root.keyColumn()));
    number += " + (size(row.one) == 0 ? 0 : 1 + %s)".formatted(table.number("row.one"));
    oneSql =
        "coalesce((SELECT 1 + n FROM (%s) o WHERE o.pk = r.%s::VARCHAR), 0)"
            .formatted(table.currentRows(), byItem ? "item" : "pk");
  }

  private void joinMany() {
    Input table = pick.apply(one -> one.kind() != Kind.TOPIC);
    read(table, "many join");
    boolean byItem = table.kind() != Kind.SEGMENT && random.nextInt(3) == 0;
    boolean descending = random.nextBoolean();
    boolean limited = random.nextBoolean();
    String by = byItem ? ", by: item" : table.isDerived() ? "" : ", by: guest";
    joins.add(
        "{name: many, %smany: %s%s, descending: %s%s}"
            .formatted(
                from(table), table.reference(), by, descending, limited ? ", limit: $LIMIT" : ""));
    number += " + sum(row.many.map(m, %s))".formatted(table.number("m"));
    listed =
        "\"row.many.map(m, %s)\""
            .formatted(table.isDerived() ? "m._partition_key + '/' + m._sort_key" : "m.id + '/'");
    manySql =
        """
        coalesce((SELECT list({k: pk || '/' || sk, n: n} ORDER BY nat(pk || '/' || sk) %s)
          FROM (%s) m WHERE m.%s::VARCHAR = r.pk)[:%s], [])
        """
            .formatted(
                descending ? "DESC" : "ASC",
                table.currentRows(),
                byItem ? "item" : "usr",
                limited ? "$LIMIT" : "10000");
  }

  Definition named(String name) {
    String spec =
        "%s, where: '%s >= $MIN', joins: %s, document: {created: \"%s\", item: '%s', n: '(%s) %% 6', listed: %s}"
            .formatted(
                root.from(),
                root.number("row"),
                joins,
                root.timed() ? root.time("row") : "'unknown'",
                root.item("row"),
                number,
                listed);
    String sql =
        """
        WITH joined AS (SELECT *, %s AS one, %s AS many FROM (%s) r WHERE n >= $MIN)
        SELECT pk, sk, t, item, total, NULL,
          json_object('created', coalesce(iso(t), 'unknown'), 'item', item, 'n', total,
            'listed', [m.k FOR m IN many])
        FROM (SELECT *, ((n + one + coalesce(list_sum([m.n FOR m IN many]), 0)) %% 6)::BIGINT AS total
          FROM joined)
        """
            .formatted(oneSql, manySql, root.currentRows());
    var output = new Input(Kind.VIEW, name, false, root.timed(), true, root.compositeKey());
    return new Definition(output, List.copyOf(inputs), List.copyOf(edges), spec, sql);
  }
}
