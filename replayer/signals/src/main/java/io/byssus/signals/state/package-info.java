/**
 * The state of segments, sessions, joins and {@code keepLast}: an entry per event and incremental
 * aggregates, so that an event costs the same however many its key has. Start with {@link
 * io.byssus.signals.state.PartitionState} and {@link io.byssus.signals.state.Rules}.
 */
package io.byssus.signals.state;
