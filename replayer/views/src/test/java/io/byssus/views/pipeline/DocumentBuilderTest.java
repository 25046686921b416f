package io.byssus.views.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DocumentBuilderTest {
  @Test
  void whatIsJoinedToAMissingRowIsMissingAsInAnOuterJoin() {
    var view =
        new MemoryView(
            """
            joins: [{many: shop.items, by: order_id, joins: [{one: shop.product, by: product_id,
              joins: [{one: shop.maker, by: maker_id}, {many: shop.tags, by: product_id}]}]}],
            document: {items: "row.items.map(i, [i.product.maker.name, size(i.product.tags)])"}
            """);
    view.put("orders", 1, Map.of(), 10);
    view.put("items", 1, Map.of("order_id", 1, "product_id", 7), 10);
    view.put("items", 2, Map.of("order_id", 1, "product_id", 404), 10);
    view.put("product", 7, Map.of("maker_id", 3), 10);
    view.put("maker", 3, Map.of("name", "Acme"), 10);
    view.put("tags", 1, Map.of("product_id", 7), 10);

    assertEquals("{\"items\":[[\"Acme\",1],[null,0]]}", view.document(1));
  }

  @Test
  void aDocumentOfTooManyBytesIsAMarkerAndItsRowsAreNeverReadAtOnce() {
    var view = new MemoryView("joins: [{many: shop.items, by: o}]");
    view.put("orders", 1, Map.of(), 10);
    IntStream.range(0, 200)
        .forEach(id -> view.put("items", id, Map.of("o", 1, "text", "x".repeat(100_000)), 10));

    assertTrue(view.document(1).contains("the rows joined for this document exceed 16 MiB"));
    assertTrue(view.mostRowsRead < 50);
  }

  @Test
  void documentsThatShareALargeRowComeInSmallParts() {
    var view = new MemoryView("joins: [{one: shop.customer, by: c}]");
    view.put("customer", 1, Map.of("text", "x".repeat(500_000)), 10);
    IntStream.range(0, 40).forEach(id -> view.put("orders", id, Map.of("c", 1), 10));
    List<Integer> parts = new ArrayList<>();
    view.builder()
        .build(
            IntStream.range(0, 40).mapToObj(MemoryView::key).toList(),
            part -> parts.add(part.size()));

    assertEquals(List.of(10, 10, 10, 10), parts);
  }

  @Test
  void aShortListFindsItsRowBehindManyThatDoNotCountInFewScans() {
    var view = new MemoryView("joins: [{many: shop.items, by: o, where: row.n >= 900, limit: 1}]");
    view.put("orders", 1, Map.of(), 10);
    IntStream.range(0, 1_000)
        .forEach(id -> view.put("items", id, new TreeMap<>(Map.of("o", 1, "n", id)), 10));

    assertEquals("{\"items\":[{\"n\":900,\"o\":1}]}", view.document(1));
    assertTrue(view.scans < 10);
  }

  @Test
  void aFilterThatFailsIsReportedUnlessItsColumnIsNull() {
    var view = new MemoryView("where: row.total > 100");
    view.put("orders", 1, Collections.singletonMap("total", null), 10);
    view.put("orders", 2, Map.of("total", "200"), 10);

    assertEquals("none", view.document(1));
    assertEquals("", view.plan.filterProblem());
    assertTrue(view.document(2).startsWith("{\"byssus_error\":{\"code\":\"EVALUATION_FAILED\""));
    assertEquals(1, view.plan.filterFailures());
    assertTrue(
        view.plan
            .filterProblem()
            .contains("the view's 'where' filter failed on them: row.total > 100"));
  }
}
