package io.byssus.snapshots;

import io.byssus.model.ByssusException;
import io.byssus.model.Limits;
import io.byssus.proto.internal.v1.ShardSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Maps the shards of a backup to those of the cluster that restores it. Shard {@code i} becomes the
 * {@code factor} shards from {@code i * factor}, because the shard hash is monotone. Each of them
 * gets a whole copy of the snapshot; see decision 0064.
 *
 * @param target the new cluster's folder
 * @param factor 1 if the number of shards does not change
 */
public record BackupSplit(BackupStore target, int factor) {
  /**
   * Validates the requested number of shards, and returns it.
   *
   * @param requested 0 for that of the backup
   * @throws ByssusException INVALID_REQUEST
   */
  public static int shardCount(int requested, int inBackup) {
    if (requested < 0 || requested > Limits.MAX_SHARDS || requested % inBackup != 0) {
      throw ByssusException.invalid(
          "shard_count",
          "must be a multiple of the backup's %d shards, and at most %d, got %d"
              .formatted(inBackup, Limits.MAX_SHARDS, requested));
    }
    return requested == 0 ? inBackup : requested;
  }

  /** The folder that receives the first copy of a shard of the backup. */
  public SnapshotStore first(int shard) {
    return target.shard(shard * factor);
  }

  /**
   * Makes the other copies from the {@link #first} ones, and returns the new cluster's origins. The
   * parameters are those of {@link BackupCopy#run}.
   */
  public List<ShardSnapshot> run(List<ShardSnapshot> snapshots, Path buffers, Progress progress)
      throws IOException, InterruptedException {
    if (factor == 1) {
      return snapshots;
    }
    int count = snapshots.size() * factor;
    List<ShardSnapshot> origins =
        IntStream.range(0, count)
            .mapToObj(
                shard ->
                    snapshots.get(shard / factor).toBuilder()
                        .setShard(shard)
                        .setSplitShardCount(count)
                        .build())
            .toList();
    BackupCopy.forEach(
        origins.stream().filter(origin -> origin.getShard() % factor != 0).toList(),
        buffers,
        (origin, buffer) ->
            first(origin.getShard() / factor)
                .copyTo(target.shard(origin.getShard()), origin, buffer, progress));
    return origins;
  }
}
