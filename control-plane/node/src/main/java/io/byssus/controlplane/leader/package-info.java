/**
 * What the leader may do, and the state that lasts for one term. Start with {@link
 * io.byssus.controlplane.leader.Leadership}.
 */
package io.byssus.controlplane.leader;
