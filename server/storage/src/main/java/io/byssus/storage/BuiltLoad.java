package io.byssus.storage;

import io.byssus.clustermap.AtomicFile;
import io.byssus.model.XxHash64;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A directory with the finished files of a load, and a summary that reveals a missing or truncated
 * one.
 *
 * @param bytes the size of the files
 * @param highestVersion the highest version in them
 * @param expires whether they have entries of the expiry index
 */
record BuiltLoad(List<Path> files, long bytes, long highestVersion, boolean expires) {
  private static final String SUMMARY = "summary";
  private static final int CONTENT_BYTES = 2 * Long.BYTES + 1;

  /** Completes a directory whose data files are synced. */
  static void write(Path directory, long highestVersion, boolean expires) throws IOException {
    ByteBuffer summary = ByteBuffer.allocate(CONTENT_BYTES + Long.BYTES);
    summary.putLong(size(dataFiles(directory))).putLong(highestVersion);
    summary.put((byte) (expires ? 1 : 0)).putLong(checksum(summary.array()));
    AtomicFile.write(directory.resolve(SUMMARY), summary.array());
  }

  /** Reads a directory; empty if it is absent, incomplete or damaged. */
  static Optional<BuiltLoad> read(Path directory) throws IOException {
    try {
      ByteBuffer summary = ByteBuffer.wrap(Files.readAllBytes(directory.resolve(SUMMARY)));
      List<Path> files = dataFiles(directory);
      boolean intact =
          summary.limit() == CONTENT_BYTES + Long.BYTES
              && summary.getLong(CONTENT_BYTES) == checksum(summary.array())
              && summary.getLong(0) == size(files);
      return intact
          ? Optional.of(
              new BuiltLoad(files, summary.getLong(), summary.getLong(), summary.get() != 0))
          : Optional.empty();
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  private static long checksum(byte[] summary) {
    return XxHash64.hash(Arrays.copyOf(summary, CONTENT_BYTES), 0);
  }

  private static List<Path> dataFiles(Path directory) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.filter(ShardCopy::isDataFile).toList();
    }
  }

  private static long size(List<Path> files) throws IOException {
    long bytes = 0;
    for (Path file : files) {
      bytes += Files.size(file);
    }
    return bytes;
  }
}
