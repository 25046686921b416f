package io.byssus.views.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.expressions.ValueType;
import io.byssus.expressions.ValueType.Row;
import io.byssus.keys.TableName;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.StaleColumns;
import io.byssus.tables.types.AbsentColumns;
import io.byssus.tables.types.TableType;
import io.byssus.views.spec.ViewNames;
import io.byssus.views.spec.ViewSource;
import io.byssus.views.spec.ViewSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class UsedColumnsTest {
  @SuppressWarnings("InlineFormatString")
  private static final String VIEW =
      """
      {apiVersion: byssus/v1, kind: View, metadata: {name: v}, spec: {from: s, table: d.orders,
        where: row.open, document: {a: ["%s"]}, joins: [{name: buyer, one: d.users, by: user},
          {many: d.items, by: parent, orderBy: place, where: row.sold}]}}
      """;

  /**
   * The last three fields list the additional columns of orders, users and items; * means whole
   * rows.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '~',
      textBlock =
          """
          row.a + row['b'] + row.buyer.c.d;                         a b; c;  ~~
          has(row.a) ? row.?b.orValue(1) : size(row.items);         a b; ~~; ~~
          row.buyer == null ? 0 : row.items[0].a;                   ~~;  ~~; a
          sum(row.items.filter(i, i.a > 0).map(row, row.b));        ~~;  ~~; a b
          row.items.exists(i, i.a == row.b);                        b;   ~~; a
          row.items.map(i, {'x': i.a, 'y': row.buyer});             ~~;  *;  a
          row.items.filter(i, i.a);                                 ~~;  ~~; * a
          (row.a ? row.buyer : row.items[0]).b;                     a;   b;  b
          row.buyer[row.a];                                         a;   *;  ~~
          row.?buyer.optMap(u, u.a).orValue(0);                     ~~;  a;  ~~
          row;                                                      *;   *;  *
          """)
  void columnsAreTracedThroughExpressions(
      String expression, String orders, String users, String items) {
    ViewSpec spec = Definitions.readStored(VIEW.formatted(expression), ViewSpec.KIND);
    var source =
        new ViewSource(
            new ViewNames("c", "v", 1), spec.root().input(), 1, Set.of(), false, "", false);
    assertEquals(
        Map.of(
            new TableName("d", "orders"),
            use("open user " + orders),
            new TableName("d", "users"),
            use(users),
            new TableName("d", "items"),
            use("parent place sold " + items)),
        new UsedColumns(spec, ViewLayout.plain(spec)).of(source));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '~',
      textBlock =
          """
          ~~;                          state;      state;  ~~
          ~~;                          buyer.city; ~~;     city
          document: {who: row.buyer},; who.city;   ~~;     city
          document: {city: row.town},; city;       town;   ~~
          """)
  void anIndexNamesTheColumnsOfWholeRows(String document, String by, String orders, String users) {
    ViewSpec spec =
        Definitions.readStored(
            """
            {apiVersion: byssus/v1, kind: View, metadata: {name: v}, spec: {from: s, table: d.orders,
              %s joins: [{name: buyer, one: d.users, by: user}], indexes: [{name: i, by: %s}]}}
            """
                .formatted(document, by),
            ViewSpec.KIND);
    var used = new UsedColumns(spec, ViewLayout.plain(spec));
    assertEquals(use("user " + orders).named(), used.of(spec.root()).named());
    assertEquals(use(users).named(), used.of(spec.joins().getFirst().table()).named());
  }

  @ParameterizedTest
  @CsvSource({"row.a, true", "has(row.a) ? row.a : 0, false", "row.?a.orValue(0), false"})
  void aTestedColumnIsNamedButNotNeeded(String expression, boolean needed) {
    ViewSpec spec = Definitions.readStored(VIEW.formatted(expression), ViewSpec.KIND);
    var used = new UsedColumns(spec, ViewLayout.plain(spec));
    assertEquals(use("open user a"), used.of(spec.root()));
    var type =
        new TableType(
            new Row(Map.of("a", ValueType.TEXT, "user", ValueType.TEXT)), List.of(), true);
    Map<String, Object> row = new HashMap<>(Map.of("id", 1));
    new AbsentColumns(
            new DefinitionName("View", "input"), Optional.of(type), used.fields(spec.root()))
        .mark(row);
    assertEquals(needed, row.containsKey("a"));
    assertTrue(row.containsKey("user"), "the join's key");
  }

  private static ColumnUse use(String names) {
    return new ColumnUse(
        Stream.of(names.split("[ *]", -1))
            .filter(name -> !name.isEmpty())
            .collect(Collectors.toSet()),
        names.contains("*"));
  }

  @Test
  void onlyAChangedColumnHoldsAReaderOfWholeRows() {
    var added = new StaleColumns(false, Set.of("a"), Set.of());
    var changed = new StaleColumns(false, Set.of(), Set.of("a"));
    assertFalse(added.and(changed).holds(use("* b")));
    assertTrue(added.then(changed).holds(use("* b")));
    assertTrue(changed.then(added).holds(use("* b")));
    assertFalse(changed.holds(use("b")));
    assertTrue(added.holds(use("a")));
  }
}
