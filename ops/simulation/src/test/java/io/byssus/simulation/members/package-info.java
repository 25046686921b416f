/**
 * Two seeded models of the control plane's members. Both run the product's state machine and
 * planners, and each {@code Rule} can be switched off to show what it prevents.
 *
 * <p>{@code GroupModel} changes the members of a small Raft with joint consensus. Its messages are
 * lost, but not delayed, and it has no pre-votes or Raft snapshots. {@code RecoveryModel} recovers
 * one shard's cluster from a survivor that lags or has diverged. It omits definitions.
 */
package io.byssus.simulation.members;
