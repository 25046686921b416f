package io.byssus.client.admin;

/**
 * The throughput limit of one caller in a namespace, and its recent use.
 *
 * @param caller a principal such as {@code token:shop}, a client's name, or {@code anonymous}
 * @param unitsPerSecond the limit in the whole cluster, in the units of a {@link Quota}
 * @param askedPerSecond the units per second that the caller has recently requested
 * @param takenPerSecond the units per second that the limit has admitted
 */
public record CallerLimit(
    String caller, long unitsPerSecond, long askedPerSecond, long takenPerSecond) {}
