/**
 * A model of one shard's snapshots, garbage collection, log trimming, backups, log recovery and
 * restores, under a seeded scheduler. It uses no production code, and checks the design: each
 * {@code Rule} can be switched off to show which {@code Invariant} it protects. Change a rule in
 * the product only together with this model.
 *
 * <p>Start with {@code ModelRun}. Time is counted in ticks. Any step can be delayed for four backup
 * periods, and a deposed leader finishes its pass over the store.
 *
 * <p>{@code ClaimRun} models the claims that give the store to one of several copies of a cluster.
 *
 * <p>The model omits a lost tail that reappears, the loss of records below the floor, a wrong shard
 * clock, the writes into a restored namespace, and damage to the log and the store in one run.
 */
package io.byssus.simulation.snapshots;
