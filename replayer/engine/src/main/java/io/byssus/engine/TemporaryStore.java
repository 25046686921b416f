package io.byssus.engine;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A RocksDB database in the temporary directory, which is deleted when it is closed. */
public final class TemporaryStore implements AutoCloseable {
  static final String PREFIX = "byssus-topic-keys-";

  private static final Logger log = LoggerFactory.getLogger(TemporaryStore.class);
  private static final long WRITE_BUFFER_BYTES = 16 << 20;
  private static final int MAX_OPEN_FILES = 64;

  /** A newer directory may belong to a store that has not taken its lock yet. */
  private static final Duration MIN_ABANDONED_AGE = Duration.ofMinutes(1);

  private final Path directory;
  private final Options options;
  private final RocksDB database;
  private final WriteOptions writes = new WriteOptions().setDisableWAL(true);

  private TemporaryStore(Path directory, Options options, RocksDB database) {
    this.directory = directory;
    this.options = options;
    this.database = database;
  }

  /** Opens an empty store. */
  public static TemporaryStore open() throws IOException {
    return open(Path.of(System.getProperty("java.io.tmpdir")));
  }

  /** Opens an empty store, and deletes the stores that killed processes have left beside it. */
  static TemporaryStore open(Path parent) throws IOException {
    RocksDB.loadLibrary();
    Path directory = Files.createTempDirectory(parent, PREFIX);
    try (DirectoryStream<Path> others = Files.newDirectoryStream(parent, PREFIX + "*")) {
      others.forEach(other -> deleteIfAbandoned(other, directory));
    }
    Options options =
        new Options()
            .setCreateIfMissing(true)
            .setWriteBufferSize(WRITE_BUFFER_BYTES)
            .setMaxOpenFiles(MAX_OPEN_FILES)
            .setAvoidFlushDuringShutdown(true)
            .setInfoLogLevel(InfoLogLevel.ERROR_LEVEL);
    try {
      return new TemporaryStore(directory, options, RocksDB.open(options, directory.toString()));
    } catch (RocksDBException e) {
      options.close();
      deleteIfUnlocked(directory);
      throw new IOException(e);
    }
  }

  private static void deleteIfAbandoned(Path other, Path own) {
    try {
      Instant modified = Files.getLastModifiedTime(other).toInstant();
      if (Files.isDirectory(other, LinkOption.NOFOLLOW_LINKS)
          && Files.getOwner(other).equals(Files.getOwner(own))
          && modified.plus(MIN_ABANDONED_AGE).isBefore(Instant.now())) {
        deleteIfUnlocked(other);
      }
    } catch (IOException e) {
      log.debug("Cannot examine {}", other, e);
    }
  }

  private static void deleteIfUnlocked(Path directory) {
    try (var options = new Options()) {
      RocksDB.destroyDB(directory.toString(), options);
    } catch (RocksDBException e) {
      log.debug("Not deleting {}", directory, e);
    }
  }

  /** The value of a key; empty if it has none. */
  public Optional<byte[]> get(byte[] key) throws IOException {
    try {
      return Optional.ofNullable(database.get(key));
    } catch (RocksDBException e) {
      throw new IOException(e);
    }
  }

  /** Sets the value of a key. */
  public void put(byte[] key, byte[] value) throws IOException {
    try {
      database.put(writes, key, value);
    } catch (RocksDBException e) {
      throw new IOException(e);
    }
  }

  /** Removes a key. */
  public void delete(byte[] key) throws IOException {
    try {
      database.delete(writes, key);
    } catch (RocksDBException e) {
      throw new IOException(e);
    }
  }

  /** An iterator, which must be closed before the store. */
  public RocksIterator iterator() {
    return database.newIterator();
  }

  @Override
  public void close() {
    database.close();
    writes.close();
    options.close();
    deleteIfUnlocked(directory);
  }
}
