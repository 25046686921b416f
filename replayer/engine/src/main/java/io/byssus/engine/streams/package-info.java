/**
 * How replayers run applications of Kafka Streams, whichever family they belong to. Start with
 * {@link io.byssus.engine.streams.StreamsLoop}.
 */
package io.byssus.engine.streams;
