/**
 * A model of loads from files, with a random scheduler and rules that can be switched off.
 *
 * <p>It runs the production state machine and planners, replicas on RocksDB, the builder, and an
 * object store in a directory. The log, the loaders and the threads that drive these classes are
 * modelled. Appends and commits are delayed, reordered and lost, and processes act on old maps. It
 * omits expiry, quotas, disk space, stale reports and log recovery, and never loses both a part and
 * the files that a serving replica has built from it.
 */
package io.byssus.simulation.loads;
