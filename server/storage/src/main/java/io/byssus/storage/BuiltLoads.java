package io.byssus.storage;

import io.byssus.clustermap.AtomicFile;
import io.byssus.runtime.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The folder {@code loads} in a shard's directory, with one {@link BuiltLoad} for each load that
 * awaits its mark. Thread-safe.
 */
final class BuiltLoads {
  private final Path folder;
  private final Map<PendingLoad, BuiltLoad> known = new ConcurrentHashMap<>();

  BuiltLoads(Path shardDirectory) {
    this.folder = shardDirectory.resolve("loads");
  }

  /** Whether the shard has ever received files. */
  boolean wasUsed() {
    return Files.isDirectory(folder);
  }

  private Path directory(PendingLoad load) {
    return folder.resolve(load.id() + "-" + load.position());
  }

  /** The files as they were last read, without disk access. */
  Optional<BuiltLoad> known(PendingLoad load) {
    return Optional.ofNullable(known.get(load));
  }

  /** Reads a load's files from the disk. */
  Optional<BuiltLoad> read(PendingLoad load) throws IOException {
    Optional<BuiltLoad> found = BuiltLoad.read(directory(load));
    known.compute(load, (key, before) -> found.orElse(null));
    return found;
  }

  /** Moves a finished directory here, in place of a damaged one. */
  synchronized void add(PendingLoad load, Path finished) throws IOException {
    // Unlike createDirectories, this does not recreate a shard's lost directory.
    if (!wasUsed()) {
      Files.createDirectory(folder);
      AtomicFile.syncDirectory(folder.getParent());
    }
    DataDirectory.deleteTree(directory(load));
    AtomicFile.rename(finished, directory(load));
    read(load);
  }

  /** A file beside a load's data files, which is deleted with them. */
  Path scratchFile(PendingLoad load) throws IOException {
    Path file = directory(load).resolve("state");
    // After a crash, the database's directory may have a hard link to it.
    Files.deleteIfExists(file);
    return file;
  }

  /** Deletes a load's files. */
  synchronized void delete(PendingLoad load) throws IOException {
    known.remove(load);
    DataDirectory.deleteTree(directory(load));
  }

  /** Deletes the files of all other loads. No {@link #add} runs between the query and the end. */
  synchronized void retain(Supplier<Collection<PendingLoad>> wanted) throws IOException {
    Collection<PendingLoad> loads = wanted.get();
    known.keySet().retainAll(loads);
    if (!wasUsed()) {
      return;
    }
    List<Path> kept = loads.stream().map(this::directory).toList();
    try (Stream<Path> all = Files.list(folder)) {
      for (Path each : all.filter(each -> !kept.contains(each)).toList()) {
        DataDirectory.deleteTree(each);
      }
    }
  }
}
