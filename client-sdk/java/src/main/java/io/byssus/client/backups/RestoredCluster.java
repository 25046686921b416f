package io.byssus.client.backups;

import java.util.List;

/**
 * The result of restoring a cluster.
 *
 * @param id the new cluster's id
 * @param alreadyRestored whether an earlier call had initialised the cluster, so that this call
 *     changed nothing; always false if the control plane runs a release before cluster format 4
 * @param logReplayed whether every shard has the old cluster's log after the backup, up to its end
 * @param notes what was replayed and what is lost, for the operator; empty if the cluster runs an
 *     earlier release, which never replays the log
 */
public record RestoredCluster(
    String id, boolean alreadyRestored, boolean logReplayed, List<String> notes) {
  /** Copies the notes. */
  public RestoredCluster {
    notes = List.copyOf(notes);
  }
}
