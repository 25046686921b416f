package io.byssus.client.backups;

/**
 * The result of restoring a cluster.
 *
 * @param id the new cluster's id
 * @param alreadyRestored whether an earlier call had initialised the cluster, so that this call
 *     changed nothing; always false if the control plane runs a release before cluster format 4
 */
public record RestoredCluster(String id, boolean alreadyRestored) {}
