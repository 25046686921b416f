package io.byssus.client.backups;

import io.byssus.client.admin.ClusterSettings;
import java.util.Objects;

/**
 * The settings of a cluster that is initialised from a backup.
 *
 * @param backupUrl a {@link BackupDescription#url()}, for exactly that backup; that URL followed by
 *     {@code +log}, to replay the old cluster's log after it; or the URL of a store with one
 *     cluster, for its newest backup and the log after it. The control plane reads it with the
 *     endpoint and credentials of its own store
 * @param name as in {@link ClusterSettings}; empty: as in the backup
 * @param replicationFactor as in {@link ClusterSettings}; 0: as in the backup
 * @param expectedServers as in {@link ClusterSettings}
 * @param logReplicationFactor as in {@link ClusterSettings}
 * @param limitLogReplicasToBrokers as in {@link ClusterSettings}
 * @param shardCount a multiple of the backup's number of shards; 0: as in the backup. An earlier
 *     release ignores it
 */
public record RestoreSettings(
    String backupUrl,
    String name,
    int replicationFactor,
    int expectedServers,
    int logReplicationFactor,
    boolean limitLogReplicasToBrokers,
    int shardCount) {
  private static final int SAFE_LOG_REPLICAS = 3;

  /** Rejects null. */
  public RestoreSettings {
    Objects.requireNonNull(backupUrl);
    Objects.requireNonNull(name);
  }

  /**
   * The backup's name and replication factor, and a log with 3 copies, or with one per broker if
   * Kafka has fewer brokers.
   */
  public static RestoreSettings of(String backupUrl) {
    return new RestoreSettings(backupUrl, "", 0, 0, SAFE_LOG_REPLICAS, true, 0);
  }
}
