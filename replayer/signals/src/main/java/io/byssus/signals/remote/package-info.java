/**
 * Copies topics of another Kafka cluster, in an exactly-once source of Kafka Connect. Start with
 * {@link io.byssus.signals.remote.KafkaSourceTask}; decision 0115 has the reasons.
 */
package io.byssus.signals.remote;
