/**
 * Decodes events as producers write them: Schema Registry framing and event times. Signals and
 * Spark's hourly ingestion share it; it is not part of the SDK's public API.
 */
package io.byssus.events;
