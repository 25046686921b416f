package io.byssus.snapshots;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.byssus.clustermap.AtomicFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An object store in a directory of one file system. Several processes may share it without locks.
 *
 * <p>The root is never created: a missing root usually means that a volume is not mounted, and an
 * empty substitute would hide that. An object is written to a temporary file in the root, synced
 * and renamed. A folder is removed with its last object, so a put retries if its folder disappears.
 */
final class DirectoryStore implements ObjectStore {
  static final String TEMPORARY_PREFIX = ".upload-";

  /** A temporary file that was not written for this long belongs to a process that was killed. */
  static final Duration STALE_AFTER = Duration.ofHours(1);

  private static final Logger log = LoggerFactory.getLogger(DirectoryStore.class);
  private static final int MAX_RENAME_ATTEMPTS = 100;

  private final Path root;
  private final String url;

  DirectoryStore(StoreUrl.Directory directory) {
    this.root = directory.root();
    this.url = directory.toString();
  }

  private interface Access<T> {
    T run() throws IOException;
  }

  private interface Content {
    void writeTo(FileChannel out) throws IOException;
  }

  @Override
  public String url() {
    return url;
  }

  @Override
  public void put(String key, Path file) throws IOException {
    try (FileChannel in = FileChannel.open(file, READ)) {
      write(
          key,
          out -> {
            for (long done = 0; done < in.size(); ) {
              done += in.transferTo(done, Long.MAX_VALUE, out);
            }
          });
    }
  }

  @Override
  public void put(String key, byte[] content) throws IOException {
    write(key, out -> Channels.newOutputStream(out).write(content));
  }

  @Override
  public InputStream get(String key) throws IOException {
    Path file = root.resolve(ObjectKeys.requireKey(key));
    return access("read " + key, () -> open(file))
        .orElseThrow(() -> new NoSuchFileException(url + "/" + key));
  }

  @Override
  public SortedMap<String, Long> list(String folder) throws IOException {
    Path directory = root.resolve(ObjectKeys.requireFolder(folder));
    return access("list " + folder, () -> sizesBelow(directory));
  }

  @Override
  public SortedSet<String> folders() throws IOException {
    SortedSet<String> folders = new TreeSet<>();
    access("list its folders", () -> entries(root, "[!.]*"))
        .forEach(
            (name, entry) -> {
              if (entry.isDirectory() && ObjectKeys.isValid(name)) {
                folders.add(name);
              }
            });
    return folders;
  }

  @Override
  public void delete(String key) throws IOException {
    Path file = root.resolve(ObjectKeys.requireKey(key));
    access(
        "delete " + key,
        () -> {
          if (!Files.isDirectory(file)) {
            Files.deleteIfExists(file);
          }
          deleteEmptyFolders(file.getParent());
          return null;
        });
  }

  @Override
  public void close() {}

  /** Runs an access. Its exception is never a {@link NoSuchFileException}. */
  private <T> T access(String action, Access<T> access) throws IOException {
    try {
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedIOException();
      }
      return access.run();
    } catch (IOException e) {
      String reason =
          Files.isDirectory(root)
              ? e.toString()
              : "directory " + root + " does not exist or is not accessible; create or mount it";
      throw StoreFailure.of(url, action, reason, e);
    }
  }

  /** Distinguishes a missing file from a missing store. */
  private void requireRoot() throws IOException {
    if (!Files.isDirectory(root)) {
      throw new NoSuchFileException(root.toString());
    }
  }

  private Optional<InputStream> open(Path file) throws IOException {
    try {
      return Files.isDirectory(file) ? Optional.empty() : Optional.of(Files.newInputStream(file));
    } catch (NoSuchFileException e) {
      requireRoot();
      return Optional.empty();
    }
  }

  private void write(String key, Content content) throws IOException {
    Path target = root.resolve(ObjectKeys.requireKey(key));
    Path temporary = root.resolve(TEMPORARY_PREFIX + UUID.randomUUID());
    access(
        "write " + key,
        () -> {
          try (FileChannel out = FileChannel.open(temporary, CREATE_NEW, WRITE)) {
            // The file system's clock, which may differ from the clock of this host.
            deleteStaleFiles(Files.getLastModifiedTime(temporary).toInstant());
            content.writeTo(out);
            out.force(true);
            rename(temporary, target);
          } finally {
            Files.deleteIfExists(temporary);
          }
          syncFoldersOf(target);
          return null;
        });
  }

  private void deleteStaleFiles(Instant now) throws IOException {
    for (var file : entries(root, TEMPORARY_PREFIX + "*").entrySet()) {
      if (file.getValue().lastModifiedTime().toInstant().isBefore(now.minus(STALE_AFTER))) {
        try {
          Files.deleteIfExists(root.resolve(file.getKey()));
        } catch (IOException e) {
          log.warn("Failed to delete an abandoned upload in store {}: {}", url, e.toString());
        }
      }
    }
  }

  private void rename(Path temporary, Path target) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        createFolder(target.getParent());
        Files.move(temporary, target, ATOMIC_MOVE);
        return;
      } catch (NoSuchFileException e) {
        // A concurrent delete may have removed a folder that was still empty.
        if (attempt == MAX_RENAME_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /** Unlike {@link Files#createDirectories}, this does not create the root. */
  private void createFolder(Path folder) throws IOException {
    if (folder.equals(root) || Files.isDirectory(folder)) {
      return;
    }
    createFolder(folder.getParent());
    try {
      Files.createDirectory(folder);
    } catch (FileAlreadyExistsException e) {
      // Another put has created it. If it is a file instead, the rename fails.
    }
  }

  /**
   * Syncs up to the root, because a concurrent put may have created a folder without a sync yet.
   */
  private void syncFoldersOf(Path file) throws IOException {
    for (Path folder = file; !folder.equals(root); ) {
      folder = folder.getParent();
      try {
        AtomicFile.syncDirectory(folder);
      } catch (NoSuchFileException e) {
        // The object has already been deleted, unless the whole store is gone.
        requireRoot();
      }
    }
  }

  private void deleteEmptyFolders(Path deepest) throws IOException {
    for (Path folder = deepest; !folder.equals(root); folder = folder.getParent()) {
      try {
        if (Files.isDirectory(folder, NOFOLLOW_LINKS)) {
          Files.deleteIfExists(folder);
        }
      } catch (DirectoryNotEmptyException e) {
        return;
      }
    }
    requireRoot();
  }

  private SortedMap<String, Long> sizesBelow(Path folder) throws IOException {
    SortedMap<String, Long> sizes = new TreeMap<>();
    for (var entry : entries(folder, "[!.]*").entrySet()) {
      String name = entry.getKey();
      if (entry.getValue().isDirectory()) {
        sizesBelow(folder.resolve(name)).forEach((key, size) -> sizes.put(name + "/" + key, size));
      } else if (entry.getValue().isRegularFile()) {
        sizes.put(name, entry.getValue().size());
      }
    }
    sizes.keySet().removeIf(key -> !ObjectKeys.isValid(key));
    return sizes;
  }

  /** Reads a folder without following links, and skips whatever is deleted concurrently. */
  private Map<String, BasicFileAttributes> entries(Path folder, String glob) throws IOException {
    Map<String, BasicFileAttributes> entries = new TreeMap<>();
    try (DirectoryStream<Path> paths = Files.newDirectoryStream(folder, glob)) {
      for (Path path : paths) {
        try {
          entries.put(
              path.getFileName().toString(),
              Files.readAttributes(path, BasicFileAttributes.class, NOFOLLOW_LINKS));
        } catch (NoSuchFileException e) {
          requireRoot();
        }
      }
    } catch (NoSuchFileException e) {
      requireRoot();
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
    return entries;
  }
}
