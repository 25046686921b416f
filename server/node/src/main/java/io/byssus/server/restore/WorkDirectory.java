package io.byssus.server.restore;

import io.byssus.model.ByteCount;
import io.byssus.runtime.DataDirectory;
import io.byssus.storage.NodeStorage;
import io.byssus.storage.Shard;
import io.byssus.storage.ShardIdentity;
import io.byssus.wal.HaltReason;
import io.byssus.wal.ReplayHaltedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a restore's copy of one shard. The copy shares the disk with the server's replicas, so it
 * must fit above {@code min-free-disk}, and is deleted between attempts. Not thread-safe.
 */
final class WorkDirectory {
  private static final Logger log = LoggerFactory.getLogger(WorkDirectory.class);

  private final Path path;
  private final String server;
  private final LongSupplier room;
  private Shard copy;

  /** The room that the next attempt needs, from the size that the last one has reached. */
  private long neededBytes;

  WorkDirectory(Path path, String server, LongSupplier room) {
    this.path = path;
    this.server = server;
    this.room = room;
  }

  /**
   * Runs work that fills the empty directory and calls {@link #open}.
   *
   * @throws IOException if a later attempt may succeed, for example with more free space
   */
  Shard attempt(RestoreProgress.Attempt<Shard> work) throws IOException, InterruptedException {
    DataDirectory.deleteTree(path);
    requireRoom(neededBytes);
    boolean complete = false;
    try {
      Shard result = work.run();
      complete = true;
      neededBytes = 0;
      return result;
    } catch (ReplayHaltedException e) {
      if (e.reason() != HaltReason.STORAGE_FAILED) {
        throw e;
      }
      throw new IOException(e.getMessage(), e);
    } finally {
      if (!complete) {
        // With a margin, so that the log is not replayed again until there is clearly more room.
        neededBytes =
            copy == null ? 0 : (copy.space().diskBytes() + copy.space().unflushedBytes()) * 9 / 8;
        clear();
      }
    }
  }

  /** Opens the copy, which {@link #clear} closes. */
  Shard open(ShardIdentity identity, NodeStorage storage) {
    copy = Shard.open(path, identity, storage);
    return copy;
  }

  void requireRoom(long bytes) throws IOException {
    long available = room.getAsLong();
    if (available <= bytes) {
      throw new IOException(
          "%s has room for only %s above its min-free-disk, too little for a copy of the shard; free space there ('byssus admin space')"
              .formatted(server, ByteCount.show(available)));
    }
  }

  /** Deletes the copy without flushing it, which would fail on a full disk. */
  void clear() {
    if (copy != null) {
      copy.abandon();
      copy = null;
    }
    deleteQuietly(path);
  }

  /** Deletes a work directory, and logs a failure. */
  static void deleteQuietly(Path directory) {
    try {
      DataDirectory.deleteTree(directory);
    } catch (IOException e) {
      log.warn("Failed to delete the work directory of a restore: directory={}", directory, e);
    }
  }
}
