/**
 * Counts the changes that reach a webhook, a subscriber, an event stream and an Iceberg table while
 * an operator works on the pipeline. Start at {@code EveryChangeTest}.
 */
package io.byssus.systemtests.counting;
