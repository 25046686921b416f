package io.byssus.snapshots;

import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.internal.v1.TailRecord;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Extends a snapshot by a <em>tail</em>: the log records that follow it. The tail is a series of
 * files of length-delimited {@link TailRecord}s, which a server applies after it has downloaded the
 * snapshot. Not thread-safe.
 */
public final class TailUpload implements Closeable {
  private static final String PREFIX = "tail-";
  private static final long MAX_FILE_BYTES = 64 << 20;

  private final ShardSnapshot base;
  private final SnapshotUpload upload;
  private final Path buffer;
  private final long maxFileBytes;
  private OutputStream out = OutputStream.nullOutputStream();
  private int files;
  private long fileBytes;

  /**
   * Begins a tail in a new folder.
   *
   * @param base a snapshot in {@code store}, which is not changed
   * @param buffer a local directory that holds one file at a time
   */
  public TailUpload(SnapshotStore store, ShardSnapshot base, Path buffer) throws IOException {
    this(store, base, buffer, MAX_FILE_BYTES);
  }

  TailUpload(SnapshotStore store, ShardSnapshot base, Path buffer, long maxFileBytes)
      throws IOException {
    this.base = base;
    this.buffer = Files.createDirectories(buffer);
    this.maxFileBytes = maxFileBytes;
    this.upload = new SnapshotUpload(store, base.getSequence());
    upload.include(store.manifest(base));
  }

  /** The files of the tail in a downloaded snapshot, in log order. */
  public static List<Path> filesIn(Path directory) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.filter(file -> file.getFileName().toString().startsWith(PREFIX)).sorted().toList();
    }
  }

  /** Appends the next record. */
  public void add(TailRecord record) throws IOException {
    if (fileBytes == 0) {
      out = new BufferedOutputStream(Files.newOutputStream(file()));
    }
    record.writeDelimitedTo(out);
    fileBytes += record.getSerializedSize() + 1;
    if (fileBytes >= maxFileBytes) {
      uploadFile();
    }
  }

  /** Returns the extended snapshot. The caller sets its position and clock. */
  public ShardSnapshot.Builder finish() throws IOException {
    if (fileBytes > 0) {
      uploadFile();
    }
    ShardSnapshot extended = upload.finish().build();
    return base.toBuilder()
        .setFolder(extended.getFolder())
        .setManifestSha256(extended.getManifestSha256())
        .setBytes(extended.getBytes());
  }

  private void uploadFile() throws IOException {
    out.close();
    upload.add(file(), SnapshotUpload.hash(file(), Progress.NONE), true);
    Files.delete(file());
    files++;
    fileBytes = 0;
  }

  private Path file() {
    return buffer.resolve(String.format(Locale.ROOT, "%s%09d", PREFIX, files));
  }

  /** Deletes the local file. Garbage collection deletes the objects of an unfinished tail. */
  @Override
  public void close() throws IOException {
    try {
      out.close();
    } finally {
      Files.deleteIfExists(file());
    }
  }
}
