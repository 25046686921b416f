package io.byssus.mergequeue.worker;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The folder of a worker: its copy of the repository, worktrees, and logs of failed checks. */
final class WorkerFolder {
  private static final Logger log = LoggerFactory.getLogger(WorkerFolder.class);
  private static final String WORKTREE = "check-";
  private static final Duration LOGS_KEPT = Duration.ofDays(7);

  private WorkerFolder() {}

  static Path repository(Path folder) {
    return folder.resolve("repository");
  }

  /** A new folder for a worktree. */
  static Path worktree(Path folder) throws IOException {
    return Files.createTempDirectory(folder, WORKTREE);
  }

  /** Removes a worktree. What a check still writes into it stays until the worker starts again. */
  static void remove(Path worktree) {
    if (!tryRemove(worktree)) {
      log.warn("Failed to remove {}; check its owner and permissions", worktree);
    }
  }

  /** Removes a worktree, and returns false if the worker's user cannot. */
  static boolean tryRemove(Path worktree) {
    try {
      MoreFiles.deleteRecursively(worktree, RecursiveDeleteOption.ALLOW_INSECURE);
      return true;
    } catch (IOException e) {
      return Files.notExists(worktree);
    }
  }

  /** Removes the copy of the repository. It is moved first, because git may still write to it. */
  static void removeRepository(Path folder) throws IOException {
    if (Files.exists(repository(folder))) {
      Path removed = worktree(folder);
      Files.move(repository(folder), removed.resolve("repository"));
      remove(removed);
    }
  }

  /** Removes the logs of checks that failed long ago. */
  static void removeOldLogs(Path folder) throws IOException {
    FileTime oldest = FileTime.from(Instant.now().minus(LOGS_KEPT));
    try (DirectoryStream<Path> logs = Files.newDirectoryStream(folder, "*.log")) {
      for (Path file : logs) {
        if (Files.getLastModifiedTime(file).compareTo(oldest) < 0) {
          Files.deleteIfExists(file);
        }
      }
    }
  }

  /**
   * Removes what a worker could not that was killed: worktrees, and locks of git, with which its
   * commands would fail for ever.
   */
  static void clean(Path folder, CheckIsolation isolation) throws IOException {
    Files.createDirectories(folder);
    removeWorktrees(folder, isolation);
    if (Files.exists(repository(folder))) {
      removeWorktrees(repository(folder), CheckIsolation.NONE);
      List<Path> locks;
      try (Stream<Path> files = Files.walk(repository(folder))) {
        locks = files.filter(file -> file.toString().endsWith(".lock")).toList();
      }
      for (Path lock : locks) {
        Files.deleteIfExists(lock);
      }
    }
  }

  private static void removeWorktrees(Path folder, CheckIsolation isolation) throws IOException {
    try (DirectoryStream<Path> worktrees = Files.newDirectoryStream(folder, WORKTREE + "*")) {
      for (Path worktree : worktrees) {
        new CheckRepository(worktree, isolation).close();
      }
    }
  }
}
