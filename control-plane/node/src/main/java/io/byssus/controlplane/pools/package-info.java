/**
 * The leader's work with pools of servers, and the comparison and rebuilding of replicas. Start
 * with {@link io.byssus.controlplane.pools.PoolTask}.
 */
package io.byssus.controlplane.pools;
