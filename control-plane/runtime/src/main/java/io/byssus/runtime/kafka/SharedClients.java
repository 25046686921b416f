package io.byssus.runtime.kafka;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/** Keeps one client for each key while it has users. Thread-safe. */
final class SharedClients<K, C> {
  private record Entry<C>(C client, int users) {}

  private final Map<K, Entry<C>> entries = new ConcurrentHashMap<>();
  private final Function<K, C> open;
  private final Consumer<C> close;

  SharedClients(Function<K, C> open, Consumer<C> close) {
    this.open = open;
    this.close = close;
  }

  /** Returns the client of a key. The caller must call {@link #release} exactly once. */
  C acquire(K key) {
    return entries
        .compute(
            key,
            (same, old) ->
                old == null
                    ? new Entry<>(open.apply(key), 1)
                    : new Entry<>(old.client(), old.users() + 1))
        .client();
  }

  /** Closes the client if the caller was its last user. Other callers do not wait for that. */
  void release(K key) {
    C client = entries.get(key).client();
    Entry<C> left =
        entries.compute(
            key, (same, old) -> old.users() == 1 ? null : new Entry<>(client, old.users() - 1));
    if (left == null) {
      close.accept(client);
    }
  }
}
