package io.byssus.clustermap;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Replaces files atomically and durably. A reader, and a process that starts after a crash, finds
 * the old content or the new content. After a method returns, the new content survives a crash.
 *
 * <p>Each write uses its own temporary file beside the target, so concurrent writers are safe and
 * the last rename wins. Only a process that stops during a write leaves that file behind.
 */
public final class AtomicFile {
  /** The suffix of temporary files. The owner of a directory can delete them when it starts. */
  public static final String TEMPORARY_SUFFIX = ".unfinished";

  private AtomicFile() {}

  /** Creates or replaces a file, with the default permissions. Its directory must exist. */
  public static void write(Path file, byte[] content) throws IOException {
    replace(file, content, null);
  }

  /**
   * Creates or replaces a file with exactly these permissions, if the file system supports POSIX
   * permissions. The temporary file never has wider ones.
   *
   * @param permissions as in {@code rw-r--r--}
   */
  public static void write(Path file, byte[] content, String permissions) throws IOException {
    boolean posix = file.getFileSystem().supportedFileAttributeViews().contains("posix");
    replace(file, content, posix ? PosixFilePermissions.fromString(permissions) : null);
  }

  /** Renames a file or directory whose content is already synced, and syncs the new name. */
  public static void rename(Path source, Path target) throws IOException {
    Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
    syncDirectory(target.toAbsolutePath().getParent());
  }

  /**
   * Makes the entries of a directory durable. Does nothing if the process may not open the
   * directory, as on Windows or without read permission, because it then has no way to sync it.
   */
  public static void syncDirectory(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    } catch (AccessDeniedException e) {
      // The entries become durable when the operating system writes them back.
    }
  }

  private static void replace(Path file, byte[] content, Set<PosixFilePermission> permissions)
      throws IOException {
    String unique = Long.toHexString(ThreadLocalRandom.current().nextLong());
    Path temporary =
        file.resolveSibling("." + file.getFileName() + "." + unique + TEMPORARY_SUFFIX);
    FileAttribute<?>[] attributes =
        permissions == null
            ? new FileAttribute<?>[0]
            : new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(permissions)};
    FileChannel channel =
        FileChannel.open(
            temporary, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), attributes);
    try {
      try (channel) {
        if (permissions != null) {
          // The umask may have removed some at creation.
          Files.setPosixFilePermissions(temporary, permissions);
        }
        Channels.newOutputStream(channel).write(content);
        channel.force(true);
      }
      rename(temporary, file);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }
}
