package io.byssus.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.byssus.wal.HaltReason;
import io.byssus.wal.ReplayHaltedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;
import org.rocksdb.Checkpoint;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the damage that RocksDB does not report. RocksDB treats a directory without CURRENT as
 * empty, and a MANIFEST whose end is missing or unreadable as an interrupted write; in both cases
 * it opens an earlier state and deletes the later data files. It also reads neither deleted files
 * that it has open, nor blocks that it has cached, from the disk again.
 *
 * <p>The methods throw {@link ReplayHaltedException}. Thread-safe.
 */
final class StoreFiles {
  private static final Logger log = LoggerFactory.getLogger(StoreFiles.class);
  private static final String CURRENT = "CURRENT";
  private static final int CHUNK_BYTES = 64 << 10;

  private final Path directory;
  private final StoreDamage damage;
  private final RocksDB db;

  /** False for a database in RocksDB's memory environment. */
  private final boolean onDisk;

  private volatile ShardHeader written = ShardHeader.EMPTY;
  private final CRC32C crc = new CRC32C();
  private FlushMark mark = new FlushMark("", 0, 0, 0, -1);

  StoreFiles(Path directory, StoreDamage damage, RocksDB db) {
    this.directory = directory;
    this.damage = damage;
    this.db = db;
    this.onDisk = Files.exists(directory.resolve(CURRENT));
  }

  /** Checks a directory before RocksDB opens, and so changes, it. */
  static void checkBeforeOpen(Path directory, StoreDamage damage) {
    try {
      if (ShardCopy.exists(directory)) {
        checkManifest(directory, current(directory, damage), FlushMark.read(directory), damage);
      }
    } catch (IOException e) {
      throw unreadable(directory, e);
    }
  }

  private static String current(Path directory, StoreDamage damage) throws IOException {
    String content;
    try {
      content = Files.readString(directory.resolve(CURRENT), ISO_8859_1);
    } catch (NoSuchFileException e) {
      throw missing(directory, CURRENT, damage);
    }
    if (!content.matches("MANIFEST-\\d{1,20}\n")) {
      throw damage.found("CURRENT does not name a MANIFEST");
    }
    return content.strip();
  }

  private static void checkManifest(
      Path directory, String name, Optional<FlushMark> last, StoreDamage damage)
      throws IOException {
    Optional<FlushMark> mark = last.filter(each -> each.manifest().equals(name));
    CRC32C found = new CRC32C();
    try (FileChannel file = FileChannel.open(directory.resolve(name))) {
      digest(file, 0, mark.map(FlushMark::bytes).orElse(0L), found);
      if (mark.filter(each -> each.crc() != found.getValue()).isPresent()
          || !ManifestRecords.areIntact(directory.resolve(name))) {
        throw damage.found(name + " was truncated or changed");
      }
    } catch (NoSuchFileException e) {
      // An open database may have started a new MANIFEST meanwhile.
      if (name.equals(current(directory, damage))) {
        throw missing(directory, name, damage);
      }
    }
  }

  private static void digest(FileChannel file, long from, long to, CRC32C crc) throws IOException {
    ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, to - from));
    for (long at = from; at < to; at += chunk.limit()) {
      chunk.clear().limit((int) Math.min(chunk.capacity(), to - at));
      if (file.read(chunk, at) < 0) {
        return;
      }
      crc.update(chunk.flip());
    }
  }

  private static ReplayHaltedException missing(Path directory, String name, StoreDamage damage) {
    return Files.isDirectory(directory)
        ? damage.found(name + " is missing")
        : unreadable(directory, new NoSuchFileException(directory.toString()));
  }

  private static ReplayHaltedException unreadable(Path directory, IOException e) {
    return new ReplayHaltedException(
        HaltReason.STORAGE_FAILED, "the files in " + directory + " cannot be read: " + e, e);
  }

  /** Removes the database that a directory holds; it must be closed. */
  static void remove(Path directory) {
    try (Options options = new Options()) {
      Files.deleteIfExists(directory.resolve(FlushMark.FILE));
      RocksDB.destroyDB(directory.toString(), options);
    } catch (IOException | RocksDBException e) {
      throw new ReplayHaltedException(
          HaltReason.STORAGE_FAILED,
          "the database in " + directory + " cannot be removed: " + e.getMessage(),
          e);
    }
  }

  /** Creates a directory with hard links to the files of the present state. */
  void checkpoint(Path directory) throws IOException {
    checkPresent();
    try (Checkpoint checkpoint = Checkpoint.create(db)) {
      checkpoint.createCheckpoint(directory.toString());
    } catch (RocksDBException e) {
      if (damage.isDamage(e)) {
        throw damage.failed("create a checkpoint", e);
      }
      throw new IOException("the replica's checkpoint failed: " + e.getMessage(), e);
    }
  }

  /** Marks the MANIFEST after an opening or an ingestion, which leave a header durable. */
  void opened(ShardHeader stored) {
    written(stored);
    flushed(stored);
  }

  /** Notes a header that the next flush makes durable. */
  void written(ShardHeader header) {
    written = header;
  }

  ShardHeader written() {
    return written;
  }

  /** Updates the {@link FlushMark} after a header has become durable. */
  synchronized void flushed(ShardHeader header) {
    if (!onDisk) {
      return;
    }
    try {
      String manifest = current(directory, damage);
      if (!manifest.equals(mark.manifest())) {
        crc.reset();
        mark = new FlushMark(manifest, 0, 0, mark.position(), mark.leaderEpoch());
      }
      try (FileChannel file = FileChannel.open(directory.resolve(manifest))) {
        long bytes = file.size();
        if (bytes < mark.bytes()) {
          throw damage.found(manifest + " was truncated");
        } else if (bytes == mark.bytes()) {
          return;
        }
        // A compaction may have appended bytes that a power loss would still take back.
        file.force(false);
        digest(file, mark.bytes(), bytes, crc);
        mark =
            new FlushMark(manifest, bytes, crc.getValue(), header.position(), header.leaderEpoch());
      }
      mark.write(directory);
    } catch (IOException e) {
      // The last mark is still a lower bound, and the checksum starts again with the next one.
      mark = new FlushMark("", 0, 0, 0, -1);
      log.warn("Failed to update the flush mark: directory={} reason={}", directory, e.toString());
    }
  }

  /** Checks that every file of the open database exists, and that its MANIFEST is unchanged. */
  synchronized void checkPresent() {
    if (!onDisk) {
      return;
    }
    for (String name : liveFiles()) {
      // A compaction may have removed the file since it was listed.
      if (!Files.exists(directory.resolve(name)) && liveFiles().contains(name)) {
        throw missing(directory, name, damage);
      }
    }
    try {
      checkManifest(directory, current(directory, damage), Optional.of(mark), damage);
    } catch (IOException e) {
      throw unreadable(directory, e);
    }
  }

  /**
   * Reads all files from the disk. {@code progress} receives byte counts, and may block or throw.
   */
  void verifyAll(LongConsumer progress) {
    checkPresent();
    for (String name : onDisk ? liveFiles() : List.<String>of()) {
      long bytes = verify(name);
      for (; bytes > 0; bytes -= CHUNK_BYTES) {
        progress.accept(Math.min(bytes, CHUNK_BYTES));
      }
    }
  }

  /** Checks the checksums of a data file if it is still in use, and returns the bytes read. */
  long verify(String name) {
    Path file = directory.resolve(name);
    if (!ShardCopy.isDataFile(file)) {
      return 0;
    }
    try {
      ShardCopy.verifyChecksums(file);
      return file.toFile().length();
    } catch (RocksDBException e) {
      if (!liveFiles().contains(name)) {
        return 0;
      }
      throw Files.exists(file)
          ? damage.failed("verify " + name, e)
          : missing(directory, name, damage);
    }
  }

  private List<String> liveFiles() {
    try {
      return db.getLiveFiles(false).files.stream().map(name -> name.substring(1)).toList();
    } catch (RocksDBException e) {
      throw damage.failed("list its files", e);
    }
  }
}
