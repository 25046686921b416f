package io.byssus.server.restore;

import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.runtime.DataDirectory;
import io.byssus.snapshots.Progress;
import io.byssus.storage.NodeStorage;
import io.byssus.storage.ShardSplit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Turns the files of a snapshot into the database of its shard. */
public record DownloadedSnapshot(ShardSnapshot snapshot, Path directory) {
  /** About how much progress {@link #complete} reports. */
  public long bytesLeft() throws IOException {
    return TailApplier.bytes(directory)
        + (snapshot.getSplitShardCount() == 0 ? 0 : snapshot.getBytes());
  }

  /**
   * Applies the tail, and then removes the records of other shards. Call this before {@link
   * ShardCopy#prepare}. After a failure, the directory must be deleted.
   */
  public void complete(NodeStorage storage, Progress progress) throws IOException {
    TailApplier.apply(directory, storage, progress);
    if (snapshot.getSplitShardCount() == 0) {
      return;
    }
    Path whole = directory.resolveSibling(directory.getFileName() + ".whole");
    DataDirectory.deleteTree(whole);
    Files.move(directory, whole);
    try (var split =
        new ShardSplit(
            whole, directory, snapshot.getShard(), snapshot.getSplitShardCount(), storage)) {
      while (!split.isDone()) {
        progress.advance(split.step());
      }
    } finally {
      DataDirectory.deleteTree(whole);
    }
  }
}
