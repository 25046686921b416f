package io.byssus.views.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.keys.RowKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RowIndexerTest {
  private final MemoryView view = new MemoryView("joins: [{one: shop.customer, by: c}]");

  @Test
  void aRowThatIsSweptAtItsOwnVersionIsGoneWhenItsDocumentIsNotified() {
    view.put("orders", 1, Map.of("c", 7), 10);
    List<String> computed = new ArrayList<>();
    view.sweep("orders", 1, affected -> computed.add(view.document(1)));

    assertEquals(List.of("none"), computed);
  }

  @Test
  void aChangeThatAnotherOwnerHasOvertakenStillNotifiesItsDocuments() {
    view.put("orders", 1, Map.of("c", 7), 10);
    view.put("customer", 7, Map.of("name", "newer"), 10);
    var older =
        new RowState(view.row("customer", 7), 1, Optional.of(ByteString.copyFromUtf8("{}")));
    List<RowKey> notified = new ArrayList<>();
    new RowIndexer(view.plan, view, affected -> notified.addAll(affected.documents()), 10)
        .index(List.of(new RowIndexer.Changes(List.of(older), List.of(), false)));
    assertEquals(List.of(MemoryView.key(1)), notified);
    assertTrue(view.document(1).contains("newer"));
  }

  @Test
  void aSweepThatFailedFindsItsRowsAgain() {
    view.put("orders", 1, Map.of("c", 7), 10);
    view.put("customer", 7, Map.of(), 10);
    Set<RowId> customer = Set.of(view.row("customer", 7));
    assertThrows(
        IllegalStateException.class,
        () ->
            view.sweep(
                "customer",
                7,
                affected -> {
                  throw new IllegalStateException("Kafka is away");
                }));
    assertEquals(customer, view.rows(customer).keySet());

    List<RowKey> notified = new ArrayList<>();
    view.sweep("customer", 7, affected -> notified.addAll(affected.documents()));
    assertEquals(List.of(MemoryView.key(1)), notified);
    assertEquals(Map.of(), view.rows(customer));
  }
}
