package io.byssus.storage;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.wal.HaltReason;
import io.byssus.wal.ReplayHaltedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Separates the failures of one store into damaged files, which only a rebuild repairs, and others,
 * which can pass. Remembers the first damage, whichever thread found it. Thread-safe.
 */
final class StoreDamage {
  private final Path directory;
  private final CompletableFuture<String> first = new CompletableFuture<>();

  StoreDamage(Path directory) {
    this.directory = directory;
  }

  /** Calls back once with the cause: at once, or on the thread that finds damage. */
  void listen(Consumer<String> listener) {
    first.thenAccept(listener);
  }

  Optional<String> cause() {
    return Optional.ofNullable(first.getNow(null));
  }

  /** Throws if damage was found, so that nothing that was derived from it is written. */
  void requireNone() {
    if (first.isDone()) {
      throw found(first.join());
    }
  }

  /** Records damage, and returns the halt for it. */
  ReplayHaltedException found(String cause) {
    String brief = cause.replace(directory + "/", "").replaceAll("[^ -~]+", " ").strip();
    first.complete(brief);
    return new ReplayHaltedException(HaltReason.FILE_DAMAGED, brief);
  }

  /** The halt for a failed change of the store. */
  ReplayHaltedException failed(String what, RocksDBException e) {
    return isDamage(e)
        ? found(String.valueOf(e.getMessage()))
        : new ReplayHaltedException(
            HaltReason.STORAGE_FAILED, "the database failed to " + what + ": " + e.getMessage(), e);
  }

  /**
   * The exception for a failed read. Damage gets the error that sends readers to other replicas.
   */
  RuntimeException readFailed(String what, RocksDBException e) {
    ReplayHaltedException halt = failed(what, e);
    return halt.reason() == HaltReason.FILE_DAMAGED
        ? new ByssusException(
            ErrorCode.REPLICA_HALTED, halt.reason() + ": " + halt.getMessage(), halt)
        : halt;
  }

  /** Turns the failure of a read back into a halt, for callers that change or open the store. */
  static RuntimeException asHalt(RuntimeException failure) {
    return failure instanceof ByssusException
            && failure.getCause() instanceof ReplayHaltedException halt
        ? halt
        : failure;
  }

  /** A directory that has vanished, such as an unmounted disk, may return with intact files. */
  boolean isDamage(RocksDBException e) {
    if (e.getStatus() == null || !Files.isDirectory(directory)) {
      return false;
    }
    // RocksDB's Java API reports the errno only as text.
    String message = String.valueOf(e.getMessage());
    boolean unreadable =
        message.contains("No such file or directory") || message.contains("Input/output error");
    return e.getStatus().getCode() == Status.Code.Corruption
        || (unreadable && message.matches("(?s).*(random read|sequentially|While p?read).*"));
  }
}
