package io.byssus.server;

import io.byssus.clustermap.AtomicFile;
import io.byssus.runtime.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves and deletes the directories of shards that are not open. */
final class ShardDirectories {
  private static final Logger log = LoggerFactory.getLogger(ShardDirectories.class);

  private ShardDirectories() {}

  /**
   * Deletes the checkpoints and downloads that an earlier run has left, and returns their folder.
   * It is beside the shards, because hard links and renames need one file system.
   */
  static Path clearWork(Path shards) throws IOException {
    Path work = shards.resolve("work");
    DataDirectory.deleteTree(work);
    return work;
  }

  /** Replaces a shard's directory by a complete one. After a crash it is old, new or absent. */
  static void replace(Path directory, Path complete) throws IOException {
    Path old = complete.resolveSibling(complete.getFileName() + ".old");
    if (Files.exists(directory)) {
      Files.move(directory, old);
    }
    AtomicFile.syncDirectory(complete);
    AtomicFile.rename(complete, directory);
    DataDirectory.deleteTree(old);
  }

  /**
   * Keeps a damaged directory until {@link #deleteDamaged}. If one is kept already, the directory
   * holds a rebuild that never completed, which is deleted instead.
   */
  static void keepDamaged(Path directory) throws IOException {
    if (Files.exists(damaged(directory))) {
      delete(directory);
    } else {
      AtomicFile.rename(directory, damaged(directory));
      log.warn("Keeping a damaged replica until it is rebuilt: directory={}", damaged(directory));
    }
  }

  /** Deletes the damaged predecessor of a shard's directory, if there is one. */
  static void deleteDamaged(Path directory) {
    try {
      if (Files.exists(damaged(directory))) {
        delete(damaged(directory));
        log.info("Deleted the files of a damaged replica: directory={}", damaged(directory));
      }
    } catch (IOException e) {
      log.warn("Failed to delete a damaged replica: directory={}", damaged(directory), e);
    }
  }

  private static Path damaged(Path directory) {
    return directory.resolveSibling(directory.getFileName() + ".damaged");
  }

  /** After a crash, the directory is whole or absent; the next start clears the work folder. */
  private static void delete(Path directory) throws IOException {
    Path gone = Files.createDirectories(directory.resolveSibling("work")).resolve("deleted");
    DataDirectory.deleteTree(gone);
    Files.move(directory, gone);
    DataDirectory.deleteTree(gone);
  }

  /** Renames a shard's directory whose data may exist nowhere else. It is never deleted. */
  static void setAside(Path directory) throws IOException {
    Path aside = directory;
    for (int number = 1; Files.exists(aside); number++) {
      aside = directory.resolveSibling(directory.getFileName() + ".discarded-" + number);
    }
    Files.move(directory, aside);
    log.warn(
        "Set aside a replica that a recovery or a rebuild has discarded; delete the directory if"
            + " its data is not needed: directory={}",
        aside);
  }
}
