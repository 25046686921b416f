package io.byssus.expressions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.testkit.RandomRuns;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Item by item, an expression comes to what CEL computes from the whole list. */
final class LongListExpressionTest {
  private static final Map<String, Object> EVENT = Map.of("n", 2L, "tags", List.of(1L, 3L));

  private static final String EXPRESSIONS =
      """
      event
      joined
      [joined, joined + joined, joined == joined]
      {'n': size(joined), 'odd': joined.filter(j, j.n % 2 == 1).size()}
      joined.map(j, j.n > 1, j.n * event.n).filter(n, n != 6).map(n, [n])
      joined.map(event, event.n)
      event.tags.map(joined, joined + 1)
      joined.map(joined, joined.n).map(n, n + size(joined))
      sum(joined.map(j, j.n))
      sum(joined.filter(j, has(j.price)).map(j, j.price))
      sum(joined.map(j, j.n)) / size(joined)
      joined.exists(j, j.price == 2.5)
      joined.all(j, j.price != 2.5)
      joined.exists_one(j, j.n == event.n)
      joined.map(j, j.price).exists(p, p == 1)
      joined.exists(j, j.n)
      event.n in joined.map(j, j.n)
      joined[0] in joined
      joined.map(j, j.n) in [[1], []]
      joined[0].n
      joined[event.n].price
      joined[-1]
      joined[event.missing]
      joined[?3].?n.orValue(-1)
      joined[size(joined) - 1]
      joined[joined[joined[0].n].n]
      joined.filter(j, j.n > joined[0].n).map(j, j.n - joined[1].n)
      joined.filter(j, j.n == 1)[1]
      joined.exists(a, joined.exists(b, a.n == b.n + 3))
      joined.map(a, joined.filter(b, b.n < a.n).size())
      event.tags.map(t, joined[t].n)
      event.tags.map(t, t in joined.map(j, j.n))
      event.tags.map(t, t + joined.filter(j, j.n == 1).size())
      event.?n.optMap(n, joined.filter(j, j.n == n).size())
      joined[?0].optMap(j, j.n)
      size(joined) > 3 ? 0 : joined.map(j, j.price)
      joined.map(j, j.price).size() > 1 || size(joined) > 2
      joined.map(j, string(j.n)).join(',')
      """;

  private static CelExpression compile(String text) {
    return new CelExpression(text, List.of(CelExpression.EVENT, CelExpression.JOINED));
  }

  private static Object evaluate(LongListExpression expression, List<?> items, int itemBytes) {
    var evaluation = expression.start(Map.of(CelExpression.EVENT, EVENT));
    while (!evaluation.isDone()) {
      items.forEach(item -> evaluation.add(() -> item, itemBytes));
      evaluation.endPass();
    }
    return evaluation.result(CelExpression.newBudget());
  }

  private static Object evaluate(String text, int items, int itemBytes) {
    List<?> list = IntStream.range(0, items).mapToObj(n -> Map.of("n", (long) n)).toList();
    return evaluate(
        new LongListExpression(compile(text), CelExpression.JOINED, part -> part), list, itemBytes);
  }

  private static String outcome(Supplier<Object> evaluation) {
    try {
      return JsonValues.Written.of(evaluation.get()).json();
    } catch (IllegalArgumentException e) {
      return "fails";
    }
  }

  private static Map<String, Object> item(Random random) {
    Map<String, Object> item = new HashMap<>(Map.of("n", random.nextLong(5)));
    List<Object> prices = List.of(1L, 1L, Long.MAX_VALUE, 2.5, "0.10", "free", true);
    if (random.nextInt(8) > 0) {
      item.put("price", prices.get(random.nextInt(1 + random.nextInt(prices.size()))));
    }
    return item;
  }

  @Test
  @Tag("random")
  void resultsAndFailuresEqualThoseOfTheWholeList() {
    Map<String, CelExpression> whole = new HashMap<>();
    Map<String, LongListExpression> split = new HashMap<>();
    EXPRESSIONS.lines().forEach(text -> whole.put(text, compile(text)));
    whole.forEach(
        (text, one) -> split.put(text, new LongListExpression(one, "joined", part -> part)));
    RandomRuns.of("long lists against CEL", 100, 5_000)
        .run(
            seed -> {
              Random random = new Random(seed.random().nextLong());
              List<?> items = Stream.generate(() -> item(random)).limit(random.nextInt(9)).toList();
              for (String text : whole.keySet()) {
                assertEquals(
                    outcome(
                        () -> whole.get(text).evaluate(Map.of("event", EVENT, "joined", items))),
                    outcome(() -> evaluate(split.get(text), items, 1)),
                    text + " of " + items);
              }
            });
  }

  @Test
  @Tag("slow")
  void theCostLimitGrowsWithTheList() {
    String text = "joined.filter(j, [1, 2, 3, 4, 5, 6, 7, 8].all(k, k + j.n > 0)).size()";
    assertEquals(30_000L, evaluate(text, 30_000, 20));
  }

  @Test
  @Tag("slow")
  void aLoopOverAllPairsStillExceedsTheCostLimitUnlessItIsSkipped() {
    String pairs = "joined.exists(a, joined.exists(b, a.n + b.n < 0))";
    assertThrows(CostLimitException.class, () -> evaluate(pairs, 1_000, 20));
    assertEquals(false, evaluate("size(joined) < 100 && " + pairs, 1_000, 20));
  }

  @Test
  void onlyAListThatIsNeededAsAWholeIsLimited() {
    assertEquals(List.of(7L), evaluate("joined.filter(j, j.n == 7).map(j, j.n)", 100, 1 << 20));
    var e = assertThrows(IllegalArgumentException.class, () -> evaluate("[joined]", 9, 1 << 20));
    assertTrue(e.getMessage().startsWith("the expression would load more than 8388608 bytes"));
  }
}
