package io.byssus.simulation.graph;

import io.byssus.simulation.graph.EventInput.Mode;
import io.byssus.simulation.graph.Input.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;

/**
 * Generates two to four definitions, each of which can read any earlier one.
 *
 * <p>It excludes these graphs, whose results the manual does not determine from the sources alone:
 *
 * <ul>
 *   <li>{@code changes} of results, and {@code latest} joins of segments and views. Their times are
 *       the Kafka timestamps of results.
 *   <li>Events from an input that is not {@link Input#timed} or not {@link Input#exactAfterExpiry}.
 *   <li>{@code keepFor} in a session or segment whose input does not {@linkplain Input#settles
 *       settle}, and in a join with such a joined input.
 * </ul>
 *
 * Rebuilds from compacted tables are not excluded: the oracle omits the records that were removed
 * before a generation started.
 */
final class RandomGraph {
  private static final String KEEP = ", keepFor: $KEEPms";

  private final Random random;
  private final List<Input> inputs = new ArrayList<>();
  private String name;

  private RandomGraph(Random random) {
    this.random = random;
    Sources.TOPICS.forEach(one -> inputs.add(new Input(Kind.TOPIC, one, true, true, true, false)));
    Sources.TABLES.forEach(one -> inputs.add(new Input(Kind.TABLE, one, false, true, true, false)));
  }

  /** The definitions, each after its inputs. */
  static List<Definition> of(Random random) {
    var graph = new RandomGraph(random);
    List<Definition> definitions = new ArrayList<>();
    for (String name : List.of("a", "b", "c", "d").subList(0, Math.min(4, 2 + random.nextInt(5)))) {
      graph.name = name;
      Definition next = graph.next(definitions.isEmpty());
      definitions.add(next);
      graph.inputs.add(next.output());
    }
    return definitions;
  }

  private Definition next(boolean first) {
    return switch (random.nextInt(first ? 7 : 9)) {
      case 0, 1 -> signal();
      case 2 -> join();
      case 3 -> session();
      case 4 -> segment();
      case 5 -> condition();
      default -> new RandomView(random, this::pick).named(name);
    };
  }

  /** Prefers definitions to sources, so that graphs are deep. */
  private Input pick(Predicate<Input> allowed) {
    List<Input> all = inputs.stream().filter(allowed).toList();
    List<Input> derived = all.stream().filter(Input::isDerived).toList();
    List<Input> among = derived.isEmpty() || random.nextInt(5) == 0 ? all : derived;
    return among.get(random.nextInt(among.size()));
  }

  private EventInput events(boolean showsIds) {
    return EventInput.random(pick(Input::givesEvents), showsIds, random);
  }

  private static String value(EventInput source, String more) {
    Input input = source.input();
    boolean nullable = input.kind() == Kind.TABLE || input.kind() == Kind.VIEW;
    String item = input.item("event");
    return ", value: \"{'item': %s, 'n': (%s%s) %% 6}\""
        .formatted(
            nullable ? "(" + item + " == null ? 1 : " + item + ")" : item,
            input.number("event"),
            more);
  }

  private static String signals(String events, boolean expires) {
    return """
    SELECT usr, iso(t) || '/' || id, t, item, n, %s, json_object('item', item, 'n', n)
    FROM (SELECT * REPLACE (coalesce(item, 1) AS item, n %% 6 AS n) FROM (%s))
    """
        .formatted(expires ? "t + $KEEP" : "NULL", events);
  }

  private Definition signal() {
    EventInput source = events(true);
    boolean expires = random.nextBoolean();
    boolean exact = !expires || source.settles() || !source.input().isDerived();
    return new Definition(
        new Input(Kind.SIGNAL, name, source.settles(), true, exact, true),
        List.of(source.input()),
        List.of(source.edge() + " -> Signal"),
        source.settings() + value(source, "") + (expires ? KEEP : ""),
        signals(source.events(), expires));
  }

  private Definition join() {
    EventInput main = events(true);
    Input table =
        pick(
            one ->
                one.givesEvents()
                    && List.of(Kind.TABLE, Kind.SIGNAL, Kind.SESSION).contains(one.kind()));
    boolean captured = table.kind() == Kind.TABLE;
    boolean tableSettles = captured || table.settles();
    boolean expires = tableSettles && random.nextBoolean();
    boolean unmatched = random.nextBoolean();
    String versions =
        captured
            ? ("SELECT state.item AS item, state.n AS n, committed AS t, ends, id::VARCHAR AS id"
                    + " FROM changes('%s', $COMPACTIONS)")
                .formatted(table.name())
            : "SELECT item, n, t, 1::BIGINT << 60 AS ends, pk || '/' || sk AS id FROM <%s>"
                .formatted(table.name());
    // Results with the same user, time and id can have different join keys; see "Chains".
    String joined =
        """
        SELECT m.usr, m.t, m.id, m.item, m.n + coalesce(v.n + 1, 0) AS n
        FROM (%s QUALIFY row_number() OVER (PARTITION BY usr, t, id%s ORDER BY seq DESC) = 1) m
        %s JOIN (%s) v ON v.item = m.item AND v.t <= m.t AND m.t < v.ends
        QUALIFY row_number() OVER (
          PARTITION BY m.usr, m.t, m.id ORDER BY m.item DESC, v.t DESC, nat(v.id) DESC) = 1
        """
            .formatted(
                main.filtered(),
                main.mode() == Mode.SIGNAL ? ", item" : "",
                unmatched ? "LEFT" : "",
                versions);
    boolean settles = main.settles() && tableSettles;
    return new Definition(
        new Input(Kind.SIGNAL, name, settles, true, !expires || settles, true),
        List.of(main.input(), table),
        List.of(main.edge() + " -> Signal", table.kind().text + " -> latest join"),
        main.settings()
            + ", join: {%s%s, by: event.item, to: '%s', latest: true, unmatched: %s}"
                .formatted(
                    table.from(),
                    captured ? ", partial: true" : "",
                    main.input().item("event"),
                    unmatched)
            + value(main, " + (size(joined) == 0 ? 0 : joined[0].n + 1)")
            + (expires ? KEEP : ""),
        signals(joined, expires));
  }

  private Definition session() {
    EventInput source = events(false);
    boolean expires = source.settles() && random.nextBoolean();
    String sql =
        """
        WITH marked AS (
          SELECT *, CASE WHEN t - lag(t) OVER (PARTITION BY usr ORDER BY t) <= $SPAN THEN NULL
            ELSE t END AS begins
          FROM (%s)),
        sessions AS (
          SELECT usr, s, max(t) AS e, count(*) AS c, count(DISTINCT item) AS item, sum(n) AS n
          FROM (SELECT *, max(begins) OVER (PARTITION BY usr ORDER BY t) AS s FROM marked)
          GROUP BY usr, s)
        SELECT usr, iso(s), s, item, n, %s,
          json_object('end', iso(e), 'open', $NOW - e <= $SPAN, 'count', c, 'item', item,
            'n', n::BIGINT)
        FROM sessions
        """
            .formatted(source.events(), expires ? "e + $KEEP" : "NULL");
    return new Definition(
        new Input(Kind.SESSION, name, false, true, true, true),
        List.of(source.input()),
        List.of(source.edge() + " -> Session"),
        source.settings()
            + (", gap: $SPANms, values: [{name: item, compute: distinct, of: '%s'},"
                    + " {name: n, compute: sum, of: '%s'}]")
                .formatted(source.input().item("event"), source.input().number("event"))
            + (expires ? KEEP : ""),
        sql);
  }

  private Definition segment() {
    EventInput first = events(false);
    List<EventInput> sources = new ArrayList<>(List.of(first));
    String spec;
    String moves;
    if (random.nextBoolean()) {
      String number = first.input().number("event");
      spec = "%s, enter: '%s >= 2', exit: '%s == 2'".formatted(first.settings(), number, number);
      moves =
          "SELECT usr, t, id, n > 2 AS enters FROM (%s) WHERE n >= 2".formatted(first.filtered());
    } else {
      Input other = pick(one -> one.givesEvents() && !one.equals(first.input()));
      EventInput second = EventInput.random(other, false, random);
      sources.add(second);
      spec =
          "sources: [{%s}, {%s}], enter: \"source == '%s'\", exit: \"source == '%s'\""
              .formatted(first.settings(), second.settings(), first.name(), second.name());
      String one = "SELECT usr, t, '%s/' || id AS id, %s AS enters FROM (%s)";
      moves =
          one.formatted(first.name(), true, first.filtered())
              + " UNION ALL "
              + one.formatted(second.name(), false, second.filtered());
    }
    // If the copies of an event differ, exit takes precedence.
    String members =
        """
        WITH marked AS (
          SELECT *, row_number() OVER w AS place,
            coalesce(lag(enters) OVER w AND t - lag(t) OVER w < $SPAN, false) AS continues,
            least(t + $SPAN, CASE WHEN NOT lead(enters) OVER w THEN lead(t) OVER w END) AS e
          FROM (SELECT usr, t, id, bool_and(enters) AS enters FROM (%s) GROUP BY ALL)
          WINDOW w AS (PARTITION BY usr ORDER BY t, nat(id))),
        runs AS (
          SELECT *, count(*) FILTER (NOT continues) OVER (PARTITION BY usr ORDER BY place) AS run
          FROM marked WHERE enters)
        SELECT usr, min(t) AS s, arg_max(e, place) AS e FROM runs GROUP BY usr, run
        HAVING arg_max(e, place) > $NOW
        """
            .formatted(moves);
    boolean expires = sources.stream().allMatch(EventInput::settles) && random.nextBoolean();
    return new Definition(
        new Input(Kind.SEGMENT, name, false, true, true, false),
        sources.stream().map(EventInput::input).toList(),
        sources.stream().map(source -> source.edge() + " -> Segment").toList(),
        spec + ", lasts: $SPANms" + (expires ? KEEP : ""),
        members(members));
  }

  private static String members(String intervals) {
    return """
    SELECT usr, '', s, usr::BIGINT, e // 3600000 %% 24 %% 6, NULL,
      json_object('since', iso(s), 'until', iso(e))
    FROM (%s)
    """
        .formatted(intervals);
  }

  /** A segment with {@code while}. */
  private Definition condition() {
    Input table = pick(one -> one.kind() != Kind.TOPIC);
    boolean byItem = random.nextInt(3) == 0;
    String sql =
        table.isDerived()
            ? """
            SELECT DISTINCT u, '', NULL, u::BIGINT, u::BIGINT, NULL, NULL
            FROM (SELECT %s::VARCHAR AS u FROM (%s) WHERE n > $MIN) WHERE u IS NOT NULL
            """
                .formatted(byItem ? "item" : "usr", table.currentRows())
            : members(
                """
                WITH periods AS (
                  SELECT state.%s::VARCHAR AS usr, committed AS t, ends
                  FROM changes('%s', $COMPACTIONS) WHERE state.n > $MIN AND committed < ends)
                SELECT usr, max(t) AS s, max(t) + 36500 * 86400000::BIGINT AS e FROM periods p
                WHERE usr IN (SELECT usr FROM periods WHERE ends > $NOW) AND NOT EXISTS (
                  FROM periods o WHERE o.usr = p.usr AND o.t < p.t AND p.t <= o.ends)
                GROUP BY usr
                """
                    .formatted(byItem ? "item" : "guest", table.name()));
    return new Definition(
        new Input(Kind.SEGMENT, name, false, !table.isDerived(), true, false),
        List.of(table),
        List.of(table.kind().text + " -> while"),
        "%s, user: '%s', while: '%s > $MIN'%s"
            .formatted(
                table.from(),
                byItem ? table.item("row") : table.user("row"),
                table.number("row"),
                random.nextBoolean() ? KEEP : ""),
        sql);
  }
}
