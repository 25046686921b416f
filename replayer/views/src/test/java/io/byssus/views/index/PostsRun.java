package io.byssus.views.index;

import static io.byssus.views.index.IndexesEqualSqlTest.prepare;
import static io.byssus.views.index.IndexesEqualSqlTest.update;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.expressions.JsonValues;
import io.byssus.proto.views.v1.FindResponse;
import io.byssus.proto.views.v1.QueryRequest;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One seed: a generated view with {@code having} and a composite index, whose queries are compared
 * with SQL over the same rows, also while the rows change between pages.
 */
final class PostsRun {
  private static final List<String> TEXTS =
      List.of(
          "", "a", "a/b", "b", "a~1b", "~", "a\1", "a\0", "a\0b", "a\1\1", "é", "😀", "' or 1",
          "7");
  private static final List<String> FEW = List.of("", "a", "a/b", "b/", "' or 1");
  private static final List<String> NUMBERS =
      List.of("-12", "-1", "0", "1", "2", "10", "12", "120");
  private static final List<String> PRICES =
      List.of("-1.50", "-1.55", "0.00", "1.50", "9.99", "10.00");
  private static final List<String> IDS = List.of("0", "1", "2", "3", "4", "5");
  private static final List<String> TIMES =
      List.of(
          "2026-01-01T10:00:00Z",
          "2026-01-01T10:00:00.5Z",
          "2026-01-01T11:30:00Z",
          "2025-12-31T00:00:00Z");

  /** A document's field, the same value in SQL, and the values to compare it with. */
  private record Field(String path, String type, String sql, String cast, List<String> values) {}

  private static final Field AUTHOR = new Field("author_id", "number", "p.author_id", "INT", IDS);
  private static final Field STATE = new Field("state", "text", "p.state", "TEXT", FEW);
  private static final Field PRICE =
      new Field("price", "number", "p.price", "DECIMAL(9, 2)", PRICES);
  private static final Field CREATED =
      new Field("created", "time", "p.created", "TIMESTAMPTZ", TIMES);
  private static final Field TITLE = new Field("title", "text", "p.title", "TEXT", TEXTS);
  private static final Field KARMA = new Field("author.karma", "number", "a.karma", "INT", NUMBERS);
  private static final Field TAG = new Field("tags", "text", "e.tag", "TEXT", FEW);
  private static final Field LABEL = new Field("labels.name", "text", "e.name", "TEXT", FEW);
  private static final Field WEIGHT =
      new Field("labels.weight", "number", "e.weight", "INT", NUMBERS);

  /** A condition in CEL and in SQL. A filter has one parameter, which is one of the values. */
  private record Condition(String cel, String sql, List<String> values) {}

  private static final List<Condition> HAVINGS =
      List.of(
          new Condition("true", "true", List.of()),
          new Condition("!row.author.banned", "NOT a.banned", List.of()),
          new Condition(
              "size(row.author) == 0 || row.author.karma > row.price",
              "(a.id IS NULL OR a.karma > p.price)",
              List.of()),
          new Condition(
              "!row.labels.exists(l, l.name == 'a')",
              "NOT EXISTS (FROM labels l WHERE post_id = p.id AND name = 'a')",
              List.of()));

  private static final List<Condition> FILTERS =
      List.of(
          new Condition("doc.price >= params.p", "p.price >= CAST(? AS DECIMAL(9, 2))", PRICES),
          new Condition(
              "doc.state == params.p || doc.author.karma > 1", "(p.state = ? OR a.karma > 1)", FEW),
          new Condition(
              "doc.created < params.p",
              "p.created < CAST(? AS TIMESTAMPTZ)",
              List.of("2026-01-01T12:00:00.2+02:00", "2026-01-01")),
          new Condition(
              "params.p in doc.tags", "p.id IN (SELECT post_id FROM tags WHERE tag = ?)", FEW));

  private final Connection duck;
  private final Random random;
  private final Condition having;
  private final String each;
  private final List<Field> by;
  private final List<Field> orderBy;
  private final List<Boolean> descending = new ArrayList<>();
  private final List<Boolean> nullsFirst = new ArrayList<>();
  private final String definition;
  private final PostsView view;
  private final List<Map<Integer, Map<String, Object>>> tables =
      List.of(new TreeMap<>(), new TreeMap<>(), new TreeMap<>());

  PostsRun(Connection duck, Random random) {
    this.duck = duck;
    this.random = random;
    having = pick(HAVINGS);
    each = pick(List.of("", "", "tags", "labels"));
    by = some(List.of(AUTHOR, STATE, PRICE), random.nextInt(3));
    orderBy =
        some(List.of(PRICE, CREATED, TITLE, KARMA, STATE), random.nextInt(by.isEmpty() ? 1 : 0, 4));
    if (each.equals("tags")) {
      (random.nextInt(4) == 0 ? orderBy : by).add(0, TAG);
    } else if (each.equals("labels")) {
      by.addAll(some(List.of(LABEL), random.nextInt(2)));
      orderBy.add(random.nextInt(orderBy.size() + 1), WEIGHT);
    }
    List<String> orders = new ArrayList<>();
    for (Field field : orderBy) {
      String words =
          pick(List.of("", " asc", " desc", " desc"))
              + pick(List.of("", " nulls first", " nulls last"));
      descending.add(words.contains("desc"));
      nullsFirst.add(words.contains("first"));
      orders.add("{%s: %s%s}".formatted(field.path, field.type, words));
    }
    definition =
        "[{name: i, each: %s, by: %s, orderBy: %s}]"
            .formatted(
                each.isEmpty() ? "null" : each, by.stream().map(Field::path).toList(), orders);
    view = new PostsView(having.cel, definition);
  }

  /** Returns the number of documents that were compared. */
  long run() throws SQLException {
    IntStream.range(0, 150).forEach(i -> change());
    load();
    long compared = 0;
    for (int query = 0; query < 6; query++) {
      compared += compare(query == 5);
    }
    assertEquals(List.of(), view.index.plan.warnings(view.index));
    return compared;
  }

  private void change() {
    int table =
        pick(
            List.of(
                PostsView.POSTS,
                PostsView.POSTS,
                PostsView.POSTS,
                PostsView.AUTHORS,
                PostsView.LABELS,
                PostsView.LABELS));
    int id = random.nextInt(table == PostsView.AUTHORS ? 5 : 40);
    Map<String, Object> row = new LinkedHashMap<>(Map.of("id", (long) id));
    if (table == PostsView.POSTS) {
      row.put("author_id", number(IDS));
      Stream.of(STATE, PRICE, CREATED, TITLE)
          .forEach(field -> row.put(field.path, text(field.values)));
      row.put(
          "tags",
          random.nextInt(8) == 0
              ? null
              : Stream.generate(() -> text(FEW)).limit(random.nextInt(5)).toList());
    } else if (table == PostsView.AUTHORS) {
      row.put("banned", random.nextInt(8) == 0 ? null : (Object) (random.nextInt(4) == 0));
      row.put("karma", number(NUMBERS));
    } else {
      row.put("post_id", random.nextLong(25));
      row.put("name", text(FEW));
      row.put("weight", number(NUMBERS));
    }
    Optional<Map<String, Object>> state = Optional.of(row).filter(any -> random.nextInt(10) > 0);
    tables.get(table).compute(id, (key, old) -> state.orElse(null));
    view.put(table, id, state);
  }

  private String text(List<String> values) {
    return random.nextInt(7) == 0 ? null : pick(values);
  }

  private Long number(List<String> values) {
    return Optional.ofNullable(text(values)).map(Long::valueOf).orElse(null);
  }

  private void load() throws SQLException {
    load(
        "posts",
        PostsView.POSTS,
        "'author_id': 'INT', 'state': 'TEXT', 'price': 'DECIMAL(9, 2)', 'created': 'TIMESTAMPTZ',"
            + " 'title': 'TEXT', 'tags': ['TEXT']");
    load("authors", PostsView.AUTHORS, "'banned': 'BOOLEAN', 'karma': 'INT'");
    load("labels", PostsView.LABELS, "'post_id': 'INT', 'name': 'TEXT', 'weight': 'INT'");
    update(
        duck,
        "CREATE OR REPLACE TABLE tags AS SELECT id AS post_id, unnest(tags) AS tag FROM posts",
        List.of());
  }

  private void load(String name, int table, String columns) throws SQLException {
    update(
        duck,
        "CREATE OR REPLACE TABLE %s AS SELECT r.* FROM (SELECT unnest(from_json_strict(?, '[{%s}]')) r)"
            .formatted(name, ("'id': 'INT', " + columns).replace('\'', '"')),
        List.of(json(List.copyOf(tables.get(table).values()))));
  }

  private int compare(boolean changing) throws SQLException {
    QueryRequest.Builder request =
        MemoryIndex.query("i")
            .setReverse(random.nextBoolean())
            .setLimit(pick(List.of(1, 3, 20)))
            .setScanLimit(pick(List.of(0, 0, 2, 7)));
    List<String> parameters = new ArrayList<>();
    String sql = select(request, parameters);
    Set<String> expected = new LinkedHashSet<>();
    try (PreparedStatement statement = prepare(duck, sql, parameters);
        ResultSet result = statement.executeQuery()) {
      while (result.next()) {
        expected.add(result.getString(1));
      }
    }
    view.changed.clear();
    List<String> found = new ArrayList<>();
    // Without these, no entry is dropped after it was read.
    boolean fullPages = !orderBy.contains(WEIGHT) && !orderBy.contains(TAG);
    do {
      FindResponse page = view.index.page(request).join();
      page.getDocumentsList().forEach(document -> found.add(document.getPartitionKey()));
      request.setPageToken(page.getNextPageToken());
      if (page.getScanLimitReached()) {
        assertFalse(page.getNextPageToken().isEmpty());
        assertTrue(request.getScanLimit() > 0 && page.getDocumentsCount() < request.getLimit());
      } else if (fullPages && !page.getNextPageToken().isEmpty()) {
        assertEquals(request.getLimit(), page.getDocumentsCount());
      }
      if (changing) {
        change();
      }
    } while (!request.getPageToken().isEmpty());
    expected.removeAll(view.changed);
    found.removeAll(view.changed);
    assertEquals(
        List.copyOf(expected),
        found,
        () -> definition + " " + request + sql + " " + parameters + view.index.documents);
    return found.size();
  }

  /** Completes the request at random, and returns the same query in SQL. */
  private String select(QueryRequest.Builder request, List<String> parameters) {
    List<String> conditions = new ArrayList<>(List.of(having.sql));
    List<String> groups = new ArrayList<>();
    for (int i = by.isEmpty() ? 0 : pick(List.of(1, 3, 12, 60)); i > 0; i--) {
      groups.add(String.join(" AND ", by.stream().map(field -> compare(field, "=")).toList()));
      by.forEach(field -> request.addBy(pick(field.values)));
    }
    parameters.addAll(request.getByList());
    conditions.add(groups.isEmpty() ? "true" : "(" + String.join(" OR ", groups) + ")");
    for (String operator :
        List.of(pick(List.of("", "", ">=", ">")), pick(List.of("", "", "<", "<=")))) {
      if (!orderBy.isEmpty() && !operator.isEmpty()) {
        String bound = pick(orderBy.get(0).values);
        switch (operator) {
          case ">=" -> request.setFrom(bound);
          case ">" -> request.setAbove(bound);
          case "<" -> request.setTo(bound);
          default -> request.setThrough(bound);
        }
        conditions.add(compare(orderBy.get(0), operator));
        parameters.add(bound);
      }
    }
    if (random.nextBoolean()) {
      Condition filter = pick(FILTERS);
      String value = pick(filter.values);
      boolean bare = filter.values.equals(PRICES) && random.nextBoolean();
      request.setFilter(filter.cel).setParams("{\"p\":" + (bare ? value : json(value)) + "}");
      conditions.add(filter.sql);
      parameters.add(value);
    }
    return "SELECT p.id FROM posts p LEFT JOIN authors a ON a.id = author_id %s WHERE %s ORDER BY %s"
        .formatted(
            each.isEmpty() ? "" : "JOIN " + each + " e ON e.post_id = p.id",
            String.join(" AND ", conditions),
            order(request.getReverse()));
  }

  private String order(boolean reverse) {
    List<String> terms = new ArrayList<>();
    for (int i = 0; i < orderBy.size(); i++) {
      terms.add(
          orderBy.get(i).sql
              + (descending.get(i) == reverse ? " ASC" : " DESC")
              + (nullsFirst.get(i) == reverse ? " NULLS LAST" : " NULLS FIRST"));
    }
    terms.add(reverse ? "p.id DESC" : "p.id");
    return String.join(", ", terms);
  }

  private static String compare(Field field, String operator) {
    return "%s %s CAST(? AS %s)".formatted(field.sql, operator, field.cast);
  }

  private static String json(Object value) {
    return new String(JsonValues.write(value), UTF_8);
  }

  private List<Field> some(List<Field> fields, int count) {
    List<Field> shuffled = new ArrayList<>(fields);
    Collections.shuffle(shuffled, random);
    return new ArrayList<>(shuffled.subList(0, count));
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
