/**
 * The replayer process, which runs definitions: it follows them, hosts Kafka Connect, and reports
 * what runs. What runs is the families' work, see {@link io.byssus.definitions.family.Family}.
 */
package io.byssus.replayer;
