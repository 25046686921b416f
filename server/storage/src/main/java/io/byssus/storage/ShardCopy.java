package io.byssus.storage;

import io.byssus.model.ByssusException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/**
 * A shard's directory that is not open: a checkpoint, a downloaded snapshot, or a replica of an
 * earlier log.
 *
 * @param identity the log that its data came from
 * @param incarnation that log's incarnation; 0 if nothing was applied
 * @param nextOffset the offset after its last log record
 * @param leaderEpoch the Kafka leader epoch of that record; -1 if unknown
 * @param clockMillis its shard clock
 */
public record ShardCopy(
    ShardIdentity identity, int incarnation, long nextOffset, int leaderEpoch, long clockMillis) {

  /** Whether a directory holds a database, or what is left of one. */
  public static boolean exists(Path directory) {
    File[] files =
        directory
            .toFile()
            .listFiles(
                file ->
                    List.of("CURRENT", FlushMark.FILE).contains(file.getName())
                        || isDataFile(file.toPath()));
    return files != null && files.length > 0;
  }

  /** Reads a directory's identity and position without changing the directory. */
  public static ShardCopy read(Path directory, NodeStorage node) throws IOException {
    try (RocksDB db = RocksDB.openReadOnly(node.options(), directory.toString())) {
      byte[] identity = db.get(ShardKeys.IDENTITY);
      byte[] stored = db.get(ShardKeys.HEADER);
      if (identity == null) {
        throw new IOException("the database in " + directory + " is not a shard");
      }
      ShardHeader header = stored == null ? ShardHeader.EMPTY : ShardHeader.decode(stored);
      return new ShardCopy(
          ShardIdentity.decode(identity),
          header.incarnation(),
          header.nextOffset(),
          header.leaderEpoch(),
          header.clockMillis());
    } catch (RocksDBException e) {
      throw new IOException(
          "the database in " + directory + " cannot be read: " + e.getMessage(), e);
    }
  }

  /** Whether a file of a shard's directory holds records. Such a file never changes. */
  public static boolean isDataFile(Path file) {
    return file.getFileName().toString().endsWith(".sst");
  }

  /** Checks the checksum of every block of a data file. */
  public static void verifyDataFile(Path file) throws IOException {
    try {
      verifyChecksums(file);
    } catch (RocksDBException e) {
      throw new IOException(
          "the replica's file %s is damaged (%s)".formatted(file.getFileName(), e.getMessage()), e);
    }
  }

  static void verifyChecksums(Path file) throws RocksDBException {
    // Not the node's options, whose block cache this must not fill.
    try (Options options = new Options();
        SstFileReader reader = new SstFileReader(options)) {
      reader.open(file.toString());
      reader.verifyChecksum();
    }
  }

  /**
   * Makes a copy a replica of a log, in one flushed batch. A copy from an earlier incarnation must
   * be that log's origin, and moves to its offset 0. The replica serves no reads until it has
   * reached the log's end.
   *
   * @throws ReplayHaltedException STORAGE_FAILED, FILE_DAMAGED
   */
  public static void prepare(
      Path directory, ShardIdentity identity, int incarnation, NodeStorage node) {
    try (ShardStore store = new ShardStore(directory, node)) {
      ShardHeader header = ShardHeader.decode(store.get(ShardKeys.HEADER));
      ShardBatch batch = new ShardBatch(store);
      batch.put(ShardKeys.IDENTITY, identity.encode());
      batch.put(ShardKeys.AT_END, AtEndMoment.encode(AtEndMoment.NEVER));
      if (header.incarnation() < incarnation) {
        batch.put(
            ShardKeys.HEADER, new ShardHeader(incarnation, 0, -1, header.clockMillis()).encode());
        VersionBounds.moveToStart(store, header.nextOffset(), batch);
        // No load survives a new log, and a restored cluster does not have its parts.
        LoadApplier.stored(store).forEach(load -> batch.delete(ShardKeys.load(load.id())));
      }
      batch.write();
      store.flush();
    } catch (ByssusException e) {
      throw StoreDamage.asHalt(e);
    }
  }
}
