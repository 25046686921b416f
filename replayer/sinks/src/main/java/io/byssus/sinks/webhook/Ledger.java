package io.byssus.sinks.webhook;

import com.google.protobuf.ByteString;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.WriteOptions;
import io.byssus.sinks.delivery.Delivery;
import io.byssus.sinks.delivery.Delivery.Delivered;
import io.byssus.sinks.delivery.Outcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The digests of each key's last accepted body and URL. An entry's version is its sequence. */
record Ledger(Namespace namespace, String url, boolean replay) implements DeliveryStore {
  /** If a handover takes longer, it may repeat a deletion. */
  private static final Duration DELETION_LIFETIME = Duration.ofDays(7);

  @Override
  public CompletableFuture<Outcome> lookUp(Delivery delivery) {
    return namespace
        .getAsync(Key.of(DeliveryStore.partitionKey(delivery)), LINEARIZABLE)
        .thenApply(
            last -> last.map(it -> new Delivered(it.version(), ByteString.copyFrom(it.value()))))
        .thenApply(
            last -> delivery.isCoveredBy(last, url, replay) ? Outcome.DONE : new Outcome.Missing());
  }

  @Override
  public CompletableFuture<Outcome> record(Delivery delivery, Outcome.Accepted accepted) {
    WriteOptions options = WriteOptions.defaults().withVersion(delivery.sequence());
    return namespace
        .putAsync(
            Key.of(DeliveryStore.partitionKey(delivery)),
            delivery.delivered(url).digest().toByteArray(),
            delivery.change().deleted() ? options.withTtl(DELETION_LIFETIME) : options)
        .thenApply(written -> Outcome.DONE);
  }
}
