package io.byssus.client.internal.admin;

import io.byssus.client.backups.BackupDescription;
import io.byssus.client.backups.BackupStatus;
import io.byssus.client.backups.RecoveryPreference;
import io.byssus.client.backups.RestoreSettings;
import io.byssus.proto.admin.v1.Backup;
import io.byssus.proto.admin.v1.GetBackupStatusResponse;
import io.byssus.proto.admin.v1.RecoverLogRequest;
import io.byssus.proto.admin.v1.RestoreClusterRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/** Converts between the SDK's types and the messages of the backup service. */
public final class BackupCodec {
  private BackupCodec() {}

  public static BackupDescription backup(Backup backup) {
    return new BackupDescription(
        backup.getNumber(),
        backup.getUrl(),
        Instant.ofEpochMilli(backup.getStartedMs()),
        instant(backup.getCompletedMs()),
        instant(backup.getExpiresMs()),
        backup.getScheduled(),
        backup.getBytes(),
        backup.getNewDataBytes(),
        Optional.of(backup.getProblem()).filter(problem -> !problem.isEmpty()));
  }

  public static BackupStatus status(GetBackupStatusResponse status) {
    return new BackupStatus(
        Optional.of(status.getStoreUrl()).filter(url -> !url.isEmpty()),
        status.hasLastBackup() ? Optional.of(backup(status.getLastBackup())) : Optional.empty(),
        Duration.ofMillis(status.getLogHistoryMs()),
        status.getLogRecords(),
        status.getTrimmedRecords(),
        status.getLogBytes() == 0 ? OptionalLong.empty() : OptionalLong.of(status.getLogBytes()),
        status.getFindingsList().stream()
            .map(f -> new BackupStatus.Finding(f.getKind(), f.getMessage(), f.getNeedsAction()))
            .toList());
  }

  public static RecoverLogRequest recoverLog(RecoveryPreference prefer, boolean logIsGone) {
    RecoverLogRequest.Builder request = RecoverLogRequest.newBuilder().setLogIsGone(logIsGone);
    return switch (prefer) {
      case NONE -> request.build();
      case REPLICA ->
          request.setPrefer(io.byssus.proto.admin.v1.RecoveryPreference.PREFER_REPLICA).build();
      case LOG -> request.setPrefer(io.byssus.proto.admin.v1.RecoveryPreference.PREFER_LOG).build();
    };
  }

  public static RestoreClusterRequest restoreCluster(RestoreSettings settings, UUID requestId) {
    return RestoreClusterRequest.newBuilder()
        .setRequestId(requestId.toString())
        .setBackupUrl(settings.backupUrl())
        .setClusterName(settings.name())
        .setShardCount(settings.shardCount())
        .setReplicationFactor(settings.replicationFactor())
        .setExpectedServers(settings.expectedServers())
        .setLogReplicationFactor(settings.logReplicationFactor())
        .setLimitLogReplicasToBrokers(settings.limitLogReplicasToBrokers())
        .build();
  }

  /** Converts epoch milliseconds, where 0 means absent. */
  static Optional<Instant> instant(long millis) {
    return millis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
  }
}
