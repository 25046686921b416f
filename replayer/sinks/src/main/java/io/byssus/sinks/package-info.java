/**
 * The engine of sinks. {@link io.byssus.engine.feed.SinkLoop} copies rows from Kafka to a {@link
 * io.byssus.engine.feed.SinkTarget}. Each target is a subpackage with a {@link
 * io.byssus.sinks.TargetSpec}.
 */
package io.byssus.sinks;
