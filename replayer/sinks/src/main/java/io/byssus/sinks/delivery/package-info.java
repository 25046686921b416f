/**
 * Decides which requests a webhook sends, in which order, and what it commits. It does no I/O and
 * does not read the clock. Start at {@link io.byssus.sinks.delivery.DeliveryQueue}; decision 0073
 * has the reasons.
 */
package io.byssus.sinks.delivery;
