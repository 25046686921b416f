package io.byssus.sinks.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.byssus.client.Condition;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.Scan;
import io.byssus.client.StoredRecord;
import io.byssus.client.WriteBatch;
import io.byssus.client.WriteOptions;
import io.byssus.sinks.delivery.Delivery;
import io.byssus.sinks.delivery.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The first response for each input of a row. The sort key is the request's id. */
record ResponseCache(Namespace namespace, String url) implements DeliveryStore {
  /** Each generation that runs may need another entry. */
  private static final int MAX_INPUTS = 16;

  private static final int MAX_DELETES = 1_000;
  private static final WriteOptions IF_ABSENT =
      WriteOptions.defaults().withCondition(Condition.absent());

  private record Entry(ByteString sortKey, long version) {}

  @Override
  public CompletableFuture<Outcome> lookUp(Delivery delivery) {
    return namespace
        .getAsync(key(delivery), LINEARIZABLE)
        .thenApply(
            found ->
                found
                    .<Outcome>map(it -> new Outcome.Accepted(ByteString.copyFrom(it.value())))
                    .orElseGet(Outcome.Missing::new));
  }

  @Override
  public CompletableFuture<Outcome> record(Delivery delivery, Outcome.Accepted accepted) {
    byte[] row = DeliveryStore.partitionKey(delivery);
    if (delivery.change().deleted()) {
      return keepNewest(row, 0).thenApply(done -> Outcome.DONE);
    }
    CompletableFuture<Outcome> first =
        keepNewest(row, MAX_INPUTS - 1)
            .thenCompose(
                done ->
                    namespace.putAsync(key(delivery), accepted.response().toByteArray(), IF_ABSENT))
            .thenCompose(
                put -> put.tookEffect() ? completedFuture((Outcome) accepted) : lookUp(delivery));
    // Another generation may have cleared the row in between.
    return first.thenApply(found -> found instanceof Outcome.Accepted ? found : accepted);
  }

  private CompletableFuture<?> keepNewest(byte[] row, int count) {
    return entries(row, Scan.of(row), new ArrayList<>())
        .thenCompose(
            all -> {
              if (all.size() <= count) {
                return completedFuture(null);
              }
              WriteBatch.Builder batch = WriteBatch.of(row);
              all.stream()
                  .sorted(Comparator.comparingLong(Entry::version).reversed())
                  .skip(count)
                  .limit(MAX_DELETES)
                  .forEach(entry -> batch.delete(entry.sortKey().toByteArray()));
              return namespace.writeAsync(batch.build());
            });
  }

  private CompletableFuture<List<Entry>> entries(byte[] row, Scan scan, List<Entry> found) {
    return namespace
        .scanPageAsync(scan, LINEARIZABLE)
        .thenCompose(
            page -> {
              for (StoredRecord record : page.records()) {
                found.add(new Entry(ByteString.copyFrom(record.key().sortKey()), record.version()));
              }
              return page.nextPage()
                  .map(token -> entries(row, Scan.of(row).after(token), found))
                  .orElseGet(() -> completedFuture(found));
            });
  }

  private Key key(Delivery delivery) {
    String id = Message.call(url, delivery.change()).id();
    return Key.of(DeliveryStore.partitionKey(delivery), id.getBytes(UTF_8));
  }
}
