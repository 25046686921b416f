package io.byssus.snapshots;

import com.google.common.base.Throwables;
import io.byssus.clustermap.Threads;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.runtime.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;

/** Copies the snapshots of a backup into another cluster's folder, several shards at a time. */
public final class BackupCopy {
  /** Each of these shards has one object on the local disk. */
  static final int PARALLEL_SHARDS = 8;

  private static final String THREADS = "backup-copy";
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

  /** The work for one shard. */
  @FunctionalInterface
  public interface Step {
    /** Does the work; {@code buffer} is an unused local path. */
    void run(ShardSnapshot snapshot, Path buffer) throws IOException;
  }

  private BackupCopy() {}

  /**
   * Copies the objects that the target lacks. The first failure ends the copy of all shards.
   *
   * @param buffers a local directory, which is deleted before and after the copy
   * @param progress is called by several threads
   */
  public static void run(
      BackupStore source,
      BackupSplit target,
      List<ShardSnapshot> snapshots,
      Path buffers,
      Progress progress)
      throws IOException, InterruptedException {
    forEach(
        snapshots,
        buffers,
        (snapshot, buffer) -> {
          int shard = snapshot.getShard();
          source.shard(shard).copyTo(target.first(shard), snapshot, buffer, progress);
        });
  }

  /** Runs a step for each snapshot, with the threads and buffers of {@link #run}. */
  public static void forEach(List<ShardSnapshot> snapshots, Path buffers, Step step)
      throws IOException, InterruptedException {
    DataDirectory.deleteTree(buffers);
    // A thread of an earlier copy may outlast its stop timeout, and must not share a file.
    Path own = Files.createTempDirectory(Files.createDirectories(buffers), "copy");
    ExecutorService threads = Threads.pool(THREADS, PARALLEL_SHARDS);
    try {
      var copies = new ExecutorCompletionService<Void>(threads);
      for (ShardSnapshot snapshot : snapshots) {
        Path buffer = own.resolve(Integer.toString(snapshot.getShard()));
        var _ =
            copies.submit(
                () -> {
                  step.run(snapshot, buffer);
                  return null;
                });
      }
      for (int i = 0; i < snapshots.size(); i++) {
        copies.take().get();
      }
    } catch (ExecutionException e) {
      Throwables.throwIfInstanceOf(e.getCause(), IOException.class);
      Throwables.throwIfUnchecked(e.getCause());
      throw new IllegalStateException(e);
    } finally {
      if (Threads.stop(THREADS, threads, STOP_TIMEOUT)) {
        DataDirectory.deleteTree(buffers);
      }
    }
  }
}
