package io.byssus.controlplane.backups;

import io.byssus.clustermap.ClusterImage;
import io.byssus.controlplane.backups.ClusterLog.Range;
import io.byssus.controlplane.log.LogProvisioner;
import io.byssus.controlplane.state.LogSwitch;
import io.byssus.controlplane.state.TailNamespaces;
import io.byssus.proto.internal.v1.BackupFile;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.runtime.Await;
import io.byssus.snapshots.BackupCopy;
import io.byssus.snapshots.BackupSplit;
import io.byssus.snapshots.BackupStore;
import io.byssus.snapshots.BackupUrl;
import io.byssus.snapshots.DamagedObjectException;
import io.byssus.snapshots.Progress;
import io.byssus.snapshots.TailUpload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;

/**
 * Adds the old cluster's log after a backup to the backup's copy, as one tail per shard. The old
 * log is only read, because its cluster may still run. One leader's attempt; the next leader reads
 * the log again. See {@code ops/decisions/0064-a-restore-replays-the-log.md}.
 */
final class TailCopy {
  /** Follows a backup's URL to request the log after that backup. */
  static final String WITH_LOG = "+log";

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final int FETCH_BYTES = 1 << 20;

  private final LogProvisioner kafka;
  private final BackupStore source;
  private final BackupSplit target;
  private final BackupFile file;
  private final ClusterImage map;
  private final Cluster old;
  private final RestoreJob job;
  private final Progress progress;
  private final Map<Integer, ShardTail> tails = new ConcurrentSkipListMap<>();

  /**
   * Prepares the copy.
   *
   * @param target holds the backup's snapshots
   * @param progress counts records, and throws if the restore has been replaced
   */
  TailCopy(
      LogProvisioner kafka,
      BackupStore source,
      BackupSplit target,
      BackupFile file,
      RestoreJob job,
      Progress progress) {
    this.kafka = kafka;
    this.source = source;
    this.target = target;
    this.file = file;
    this.job = job;
    this.progress = progress;
    map = ClusterImage.of(file.getState().getMap());
    old = map.cluster().orElseThrow();
  }

  /** The backup or backups that a request's URL names. */
  static BackupUrl backupUrl(String requested) {
    if (requested.endsWith(WITH_LOG)) {
      BackupUrl url = BackupUrl.parse(requested.substring(0, requested.lastIndexOf(WITH_LOG)));
      if (url.number().isPresent()) {
        return url;
      }
    }
    return BackupUrl.parse(requested);
  }

  /**
   * Copies the tails, and waits as long as Kafka is unavailable.
   *
   * @param nowMs a time before this call
   */
  TailResult run(Path buffer, long nowMs) throws IOException, InterruptedException {
    String url = source.url(file.getBackup().getNumber());
    if (BackupUrl.parse(job.request.getBackupUrl()).number().isPresent()) {
      return TailResult.without(
          file, "the URL names one backup; to include the log, restore " + url + WITH_LOG);
    }
    if (laterBackupHasAnotherLog()) {
      return TailResult.without(file, "a recovery has replaced it; use a later backup");
    }
    while (true) {
      try (ClusterLog log = new ClusterLog(kafka, old)) {
        return attempt(log, buffer, nowMs);
      } catch (KafkaException e) {
        if (e instanceof AuthorizationException || e.getCause() instanceof AuthorizationException) {
          return TailResult.without(
              file, "the control plane lacks Kafka's Read permission on " + topic());
        }
        progress.advance(0);
        job.retrying(
            new IOException(
                "cannot read %s (%s); to do without it, restore %s"
                    .formatted(topic(), e.getMessage(), url),
                e));
        Await.pause(RETRY_DELAY);
      }
    }
  }

  private boolean laterBackupHasAnotherLog() throws IOException {
    for (long number :
        source.numbers().tailSet(file.getBackup().getNumber(), false).descendingSet()) {
      try {
        return !source.read(number).getState().getMap().getCluster().getLog().equals(old.getLog());
      } catch (DamagedObjectException e) {
        // This may be why the operator restores an earlier backup.
        continue;
      }
    }
    return false;
  }

  private TailResult attempt(ClusterLog log, Path buffer, long nowMs)
      throws IOException, InterruptedException {
    Optional<String> unusable = whyUnusable(log);
    if (unusable.isEmpty()) {
      copyMissing(log.ranges(), buffer);
      // The consumer reads by name, so the topic may have changed meanwhile.
      unusable = whyUnusable(log);
    }
    if (unusable.isPresent()) {
      return TailResult.without(file, unusable.get());
    }
    List<Range> ranges = log.ranges();
    for (ShardSnapshot snapshot : file.getBackup().getSnapshotsList()) {
      // Kafka reports no divergence to a consumer that trimming has caught up with.
      ShardTail.gap(snapshot, ranges.get(snapshot.getShard()))
          .ifPresent(gap -> tails.put(snapshot.getShard(), ShardTail.none(snapshot, gap)));
    }
    return TailResult.of(file, List.copyOf(tails.values()), nowMs, hasLaterWrites(log, ranges));
  }

  private Optional<String> whyUnusable(ClusterLog log) {
    return switch (log.presence()) {
      case OTHER_KAFKA -> Optional.of(topic() + " is in another Kafka cluster");
      case DELETED -> Optional.of(topic() + " was deleted or recreated");
      // The recovery may have discarded a part of this log.
      case OURS ->
          log.successor()
              .map(
                  next ->
                      ("a recovery has replaced %s by %s; if that recovery never finished, delete"
                              + " the later topic and restore again")
                          .formatted(topic(), next));
    };
  }

  private void copyMissing(List<Range> ranges, Path buffer)
      throws IOException, InterruptedException {
    List<ShardSnapshot> missing =
        file.getBackup().getSnapshotsList().stream()
            .filter(snapshot -> !tails.containsKey(snapshot.getShard()))
            .toList();
    job.start(
        "copying the log after the backup",
        "records",
        missing.stream()
            .mapToLong(
                each -> Math.max(0, ranges.get(each.getShard()).end() - each.getNextOffset()))
            .sum());
    BackupCopy.forEach(
        missing,
        buffer,
        (snapshot, own) ->
            tails.put(snapshot.getShard(), copy(snapshot, ranges.get(snapshot.getShard()), own)));
  }

  private ShardTail copy(ShardSnapshot snapshot, Range range, Path buffer) throws IOException {
    Optional<String> gap =
        snapshot.getIncarnation() == LogSwitch.incarnation(old)
            ? ShardTail.gap(snapshot, range)
            : Optional.of("the log was replaced during the backup; use a later backup");
    if (gap.isPresent()) {
      return ShardTail.none(snapshot, gap.get());
    }
    try (LogReader reader = new LogReader(kafka, old.getLog().getTopic(), FETCH_BYTES);
        TailUpload upload = new TailUpload(target.first(snapshot.getShard()), snapshot, buffer)) {
      TailNamespaces namespaces = new TailNamespaces(map, file.getState().getNextNamespaceId());
      return new ShardTail.Copy(snapshot, reader, upload, namespaces).run(range.end(), progress);
    }
  }

  private boolean hasLaterWrites(ClusterLog log, List<Range> ranges) {
    try (LogReader reader = log.reader()) {
      return tails.values().stream()
          .filter(tail -> tail.problem().isEmpty())
          .map(ShardTail::origin)
          .anyMatch(
              origin ->
                  reader.countWrites(
                          origin.getShard(),
                          origin.getNextOffset(),
                          ranges.get(origin.getShard()).end())
                      > 0);
    }
  }

  private String topic() {
    return "topic " + old.getLog().getTopic();
  }
}
