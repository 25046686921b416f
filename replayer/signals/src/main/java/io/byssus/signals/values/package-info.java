/**
 * The functions of sessions and aggregates. Dispatchers and the CLI use them too, so this package
 * must not depend on Kafka Streams.
 */
package io.byssus.signals.values;
