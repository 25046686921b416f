/**
 * Runs webhook sinks: connects {@code io.byssus.sinks.delivery} to Kafka, namespaces and HTTP.
 * Start at {@link io.byssus.sinks.webhook.WebhookRun}.
 */
package io.byssus.sinks.webhook;
