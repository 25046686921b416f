package io.byssus.sinks.delivery;

/**
 * The settings of a {@link DeliveryQueue}.
 *
 * @param generation the generation that sends
 * @param maxPending the number of unfinished deliveries at which a partition stops reading
 * @param maxKeys the number of keys that a partition's search holds in memory; others go to disk
 */
public record SenderSettings(
    int generation, int concurrency, boolean replay, boolean store, int maxPending, int maxKeys) {
  /** Settings with the default limits. */
  public SenderSettings(int generation, int concurrency, boolean replay, boolean store) {
    this(generation, concurrency, replay, store, 1_000, 25_000);
  }
}
