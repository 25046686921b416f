package io.byssus.client.status;

/**
 * The average traffic of one caller in one namespace in the last minute, including refused
 * requests.
 *
 * @param namespace as in {@link NamespaceRates}
 * @param caller a principal, a client's name, {@code anonymous}, or the sum {@code (other)}
 * @param readsPerSecond its read requests
 * @param writesPerSecond its writes
 * @param unitsPerSecond their request units
 * @param throttledPerSecond how often a quota or its own limit delayed or refused a request
 */
public record CallerRates(
    String namespace,
    String caller,
    double readsPerSecond,
    double writesPerSecond,
    double unitsPerSecond,
    double throttledPerSecond) {}
