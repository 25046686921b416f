/**
 * Runs aggregates and segments with {@code atomicity: transaction}: a gate before the topology, and
 * a draft behind it. Start with {@link io.byssus.signals.epochs.EpochOwner}.
 */
package io.byssus.signals.epochs;
