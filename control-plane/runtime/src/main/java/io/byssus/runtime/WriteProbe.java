package io.byssus.runtime;

import io.byssus.clustermap.AtomicFile;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Tests whether a directory accepts writes. Free space alone does not show an exhausted quota, a
 * lack of inodes, a read-only file system or a failing device, so the probe also writes a file.
 */
public final class WriteProbe {
  private static final int FILE_BYTES = 16 << 10;
  private static final String FILE = "write-probe";

  private WriteProbe() {}

  /**
   * Returns why the directory cannot be written; empty if it can. Blocks on the disk.
   *
   * @param neededBytes a disk with less free space counts as full
   */
  public static Optional<String> problem(Path directory, long neededBytes) {
    try {
      Files.createDirectories(directory);
      if (Files.getFileStore(directory).getUsableSpace() < neededBytes) {
        return Optional.of(
            "the disk of %s is full (%d MiB must be free)"
                .formatted(directory, (neededBytes + (1 << 20) - 1) >> 20));
      }
      AtomicFile.write(directory.resolve(FILE), new byte[FILE_BYTES]);
      Files.deleteIfExists(directory.resolve(FILE));
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of("the disk of %s refuses writes (%s)".formatted(directory, reason(e)));
    }
  }

  /** Omits the name of the temporary file, which differs in every attempt. */
  private static String reason(IOException failure) {
    String reason =
        failure instanceof FileSystemException named ? named.getReason() : failure.getMessage();
    return reason == null ? failure.getClass().getSimpleName() : reason;
  }
}
