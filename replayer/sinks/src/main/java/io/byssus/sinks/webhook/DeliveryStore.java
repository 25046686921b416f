package io.byssus.sinks.webhook;

import com.google.common.hash.Hashing;
import io.byssus.client.Consistency;
import io.byssus.client.ReadOptions;
import io.byssus.sinks.delivery.Delivery;
import io.byssus.sinks.delivery.Outcome;
import io.byssus.sinks.delivery.Task.Step;
import java.util.concurrent.CompletableFuture;

/** Records what a receiver has accepted, across generations. Calls may be repeated. */
interface DeliveryStore {
  /** Another replayer may have written the entry. */
  ReadOptions LINEARIZABLE = ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);

  /** Performs {@link Step#LOOK_UP}. */
  CompletableFuture<Outcome> lookUp(Delivery delivery);

  /** Performs {@link Step#RECORD}. */
  CompletableFuture<Outcome> record(Delivery delivery, Outcome.Accepted accepted);

  /** A digest of the row's key, which may be long and may name a user. */
  static byte[] partitionKey(Delivery delivery) {
    return Hashing.sha256().hashBytes(delivery.change().row().toByteArray()).asBytes();
  }
}
