/**
 * Creates the cluster's log in Kafka, and keeps the settings and replication of its topics safe.
 */
package io.byssus.controlplane.log;
