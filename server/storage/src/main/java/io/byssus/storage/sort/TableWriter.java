package io.byssus.storage.sort;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.rocksdb.EnvOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/** Writes strictly ascending keys into a series of synced RocksDB files. Not thread-safe. */
public final class TableWriter implements Closeable {
  /** Reading a file's size is a native call, so it is made once for this many bytes of rows. */
  private static final int CHECK_BYTES = 256 << 10;

  private final Options options;
  private final Supplier<Path> names;
  private final long fileBytes;
  private final EnvOptions environment = new EnvOptions();
  private final List<Path> files = new ArrayList<>();
  private SstFileWriter file;
  private long uncheckedBytes;

  /** A writer that starts a file with the next name after about {@code fileBytes}. */
  public TableWriter(Options options, Supplier<Path> names, long fileBytes) {
    this.options = options;
    this.names = names;
    this.fileBytes = fileBytes;
  }

  /** Writes the next row, or a deletion if the value is null. */
  public void write(byte[] key, byte[] value) throws IOException {
    try {
      if (file == null) {
        files.add(names.get());
        file = new SstFileWriter(environment, options);
        file.open(files.get(files.size() - 1).toString());
      }
      if (value == null) {
        file.delete(key);
        return;
      }
      file.put(key, value);
      uncheckedBytes += key.length + value.length;
      if (uncheckedBytes >= CHECK_BYTES) {
        uncheckedBytes = 0;
        if (file.fileSize() >= fileBytes) {
          finish();
        }
      }
    } catch (RocksDBException e) {
      throw failed(e);
    }
  }

  /** Ends the current file, and returns all files so far: none if no row was written. */
  public List<Path> finish() throws IOException {
    if (file != null) {
      try (SstFileWriter ending = file) {
        file = null;
        ending.finish();
      } catch (RocksDBException e) {
        throw failed(e);
      }
    }
    return files;
  }

  private static IOException failed(RocksDBException e) {
    return new IOException("a file cannot be written: " + e.getMessage(), e);
  }

  @Override
  public void close() {
    if (file != null) {
      file.close();
    }
    environment.close();
  }
}
