package io.byssus.engine.streams;

import com.google.common.base.Throwables;
import io.byssus.runtime.DataDirectory;
import io.byssus.runtime.WriteProbe;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.streams.errors.ProcessorStateException;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers an application from a failure of its local state. Kafka Streams itself would fail on the
 * same damaged file at every start. Thread-safe.
 */
final class StateRepair {
  private static final Logger log = LoggerFactory.getLogger(StateRepair.class);

  /** Room for the write buffers of a few stores. */
  private static final long NEEDED_BYTES = 16 << 20;

  private final Path folder;
  private volatile boolean failed;

  /** Repairs the application's folder in the state directory. */
  StateRepair(Path folder) {
    this.folder = folder;
  }

  /** Records a failure, and describes it if the local state has caused it. */
  Optional<String> failed(Throwable failure) {
    List<Throwable> causes = Throwables.getCausalChain(failure);
    Throwable root = causes.get(causes.size() - 1);
    boolean ofFiles =
        causes.stream().anyMatch(ProcessorStateException.class::isInstance)
            && (root instanceof IOException || root instanceof ProcessorStateException);
    if (!ofFiles && !(root instanceof RocksDBException)) {
      return Optional.empty();
    }
    failed = true;
    return Optional.of(
        ("its state on the replayer's disk is damaged or cannot be written (%s); it is rebuilt from"
                + " its changelog. If this repeats, check the free space and the disk of %s")
            .formatted(root.getMessage(), folder.getParent()));
  }

  /** Call it when the application has closed all files. Deletes them if they may be damaged. */
  void closed() {
    // A disk that refuses writes explains the failure, and Streams discards what it could not save.
    if (!failed || diskProblem().isPresent()) {
      return;
    }
    log.warn("Deleting local state, which is rebuilt from its changelog: folder={}", folder);
    try {
      DataDirectory.deleteTree(folder);
    } catch (IOException e) {
      log.warn("Failed to delete local state; will retry: folder={}", folder, e);
    }
  }

  /**
   * Call it before each start. An application that stays out of its group leaves its tasks to other
   * replayers.
   *
   * @throws IllegalStateException if the state has failed, and the disk still refuses writes
   */
  void requireDisk() {
    Optional<String> problem = failed ? diskProblem() : Optional.empty();
    if (problem.isPresent()) {
      throw new IllegalStateException(
          "on its replayer, " + problem.get() + "; it resumes when the disk accepts writes");
    }
    failed = false;
  }

  private Optional<String> diskProblem() {
    // Every folder in the state directory counts as an application, so the probe writes beside it.
    return WriteProbe.problem(folder.getParent().getParent(), NEEDED_BYTES);
  }
}
