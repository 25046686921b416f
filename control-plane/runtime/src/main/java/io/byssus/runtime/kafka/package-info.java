/** Creates Kafka clients and topics. */
package io.byssus.runtime.kafka;
