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
