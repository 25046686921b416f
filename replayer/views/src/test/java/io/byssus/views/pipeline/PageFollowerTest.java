package io.byssus.views.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.keys.RowKey;
import io.byssus.testkit.RandomRuns;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PageFollowerTest {
  private static final int PAGE = 3;

  /** Orders of customers in regions, and what was notified of them. */
  private static final class Shop {
    final MemoryView view =
        new MemoryView("joins: [{one: shop.customer, by: c, joins: [{one: shop.region, by: r}]}]");
    final List<RowKey> notified = new ArrayList<>();
    final PageFollower follower = new PageFollower(view.plan, view, this::send, PAGE);
    boolean fails;

    private void send(Affected affected) {
      if (fails) {
        throw new IllegalStateException("Kafka is away");
      }
      notified.addAll(affected.documents());
    }

    void orders(int customer, int from, int count) {
      IntStream.range(from, from + count)
          .forEach(id -> view.put("orders", id, Map.of("c", customer), PAGE));
    }

    /** Completes with what was notified from now until the change's pages count as done. */
    CompletableFuture<Set<RowKey>> change(String table, int id) {
      int before = notified.size();
      Affected affected = view.put(table, id, Map.of("r", id % 2), PAGE);
      notified.addAll(affected.documents());
      return CompletableFuture.allOf(
              affected.pages().stream().map(follower::add).toArray(CompletableFuture[]::new))
          .thenApply(done -> Set.copyOf(notified.subList(before, notified.size())));
    }

    void finish() {
      while (follower.hasWork()) {
        follower.step();
      }
    }
  }

  @Test
  @Tag("random")
  void aChangeIsDoneOnlyWhenAllItsDocumentsWereNotifiedAfterIt() {
    assertTrue(RandomRuns.of("PageFollowerTest", 50, 10_000).run(seed -> run(seed.random())) > 0);
  }

  @SuppressWarnings("UndefinedEquals") // Each future is its own key.
  private static void run(RandomGenerator random) {
    var shop = new Shop();
    int[] customers = random.ints(80, 0, 10).toArray();
    IntStream.range(0, 10).forEach(id -> shop.view.put("customer", id, Map.of("r", id % 2), PAGE));
    IntStream.range(0, customers.length).forEach(id -> shop.orders(customers[id], id, 1));
    Map<CompletableFuture<Set<RowKey>>, List<RowKey>> owed = new LinkedHashMap<>();
    for (int turn = 0; turn < 40; turn++) {
      shop.fails = random.nextInt(5) == 0;
      if (random.nextBoolean()) {
        int rows = random.nextBoolean() ? 2 : 10;
        int id = random.nextInt(rows);
        owed.put(
            shop.change(rows == 2 ? "region" : "customer", id),
            IntStream.range(0, customers.length)
                .filter(order -> customers[order] % rows == id)
                .mapToObj(MemoryView::key)
                .toList());
      } else if (shop.fails) {
        assertThrows(IllegalStateException.class, shop.follower::step);
      } else {
        shop.follower.step();
      }
    }
    shop.fails = false;
    shop.finish();
    owed.forEach(
        (done, documents) ->
            assertTrue(done.isDone() && done.join().containsAll(documents), documents::toString));
  }

  @Test
  void aChangeOfARowInManyDocumentsCostsTheIndexerOnePage() {
    var shop = new Shop();
    for (int customer = 0; customer < 200; customer++) {
      shop.view.put("customer", customer, Map.of("r", 1), PAGE);
      shop.orders(customer, 10 * customer, 10);
    }

    Affected affected = shop.view.put("region", 1, Map.of(), 1_000);

    assertEquals(
        "0 documents, 1 pages",
        affected.documents().size() + " documents, " + affected.pages().size() + " pages");
  }

  @Test
  void aShortWalkDoesNotWaitForALongOne() {
    var shop = new Shop();
    shop.orders(1, 0, 300);
    shop.orders(2, 300, 5);
    CompletableFuture<?> many = shop.change("customer", 1);
    shop.follower.step();
    CompletableFuture<?> few = shop.change("customer", 2);
    // Its two pages, and between them the steps of the oldest walk.
    IntStream.range(0, 4).forEach(step -> shop.follower.step());

    assertTrue(few.isDone());
    assertFalse(many.isDone());
  }

  @Test
  void aLongWalkEndsHoweverManyShortOnesCome() {
    var shop = new Shop();
    shop.orders(0, 0, 30);
    CompletableFuture<?> many = shop.change("customer", 0);
    for (int other = 1; other <= 20 * 200; other++) {
      assertFalse(shop.follower.add(new ReferencePage(1, MemoryView.key(other), "")).isDone());
      if (other % 200 == 0) {
        shop.follower.step();
      }
    }
    assertTrue(many.isDone());
  }

  @Test
  void aRowThatChangesFiftyTimesDuringItsWalkIsWalkedOnceMore() {
    var shop = new Shop();
    shop.orders(1, 0, 300);
    for (int change = 0; change <= 50; change++) {
      assertFalse(shop.change("customer", 1).isDone());
      shop.follower.step();
    }
    shop.finish();

    assertEquals(2, Collections.frequency(shop.notified, MemoryView.key(299)));
  }
}
