/**
 * Runs random graphs of definitions in one thread, and compares their results with DuckDB's.
 *
 * <p>Production code: the parsing of definitions; the signals' topologies; {@code ExpiringCopy};
 * and a view's catalog check, {@code PartitionBatch}, {@code RowTarget}, indexer, page follower and
 * document builder.
 *
 * <p>Simulated: Kafka, capture, the stores, the control plane's generations, {@code TopicClock},
 * and the loops that connect these parts. A topology runs as one task, whose repartition topics
 * have no delay. No process is killed, and results are read from their topics.
 */
package io.byssus.simulation.graph;
