/**
 * The Raft group on JRaft: its storage, its transport and the replicated state. Start with {@link
 * io.byssus.controlplane.raft.RaftGroup}.
 */
package io.byssus.controlplane.raft;
