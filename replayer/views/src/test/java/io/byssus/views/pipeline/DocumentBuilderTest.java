package io.byssus.views.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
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
}
