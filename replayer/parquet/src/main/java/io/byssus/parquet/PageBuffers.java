package io.byssus.parquet;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;

/**
 * The memory for one file's pages: a data page and a dictionary for each column, and one compressed
 * page. Each has an equal share of a heap budget. A larger page is mapped from a temporary file,
 * because some writers, such as DuckDB, write pages of 100 MB.
 *
 * <p>A buffer is valid until the next request of the same kind for the same column.
 */
final class PageBuffers implements Closeable {
  private static final int HEAP_BUDGET_BYTES = 48 << 20;
  private static final int ZEROS_BYTES = 1 << 16;

  private final ByteBuffer[] mapped;
  private FileChannel spill;

  PageBuffers(int columns) {
    this.mapped = new ByteBuffer[2 * columns + 1];
  }

  ByteBuffer compressed(int size) {
    return get(0, size);
  }

  ByteBuffer data(int column, int size) {
    return get(2 * column + 1, size);
  }

  ByteBuffer dictionary(int column, int size) {
    return get(2 * column + 2, size);
  }

  private ByteBuffer get(int slot, int size) {
    if (size <= HEAP_BUDGET_BYTES / mapped.length) {
      return ByteBuffer.allocate(size);
    }
    int capacity = mapped[slot] == null ? 0 : mapped[slot].capacity();
    if (capacity < size) {
      // Regions are not reused, so geometric growth bounds the file's size.
      mapped[slot] = map((int) Math.min(Integer.MAX_VALUE, Math.max(size, capacity * 3L / 2)));
    }
    return mapped[slot].slice(0, size);
  }

  private ByteBuffer map(int size) {
    try {
      if (spill == null) {
        spill =
            FileChannel.open(
                Files.createTempFile("byssus-", ".pages"),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
      }
      long start = spill.size();
      // A full disk must fail here: a write to a sparse mapping would fail with a signal.
      ByteBuffer zeros = ByteBuffer.allocate(ZEROS_BYTES);
      for (long end = start; end < start + size; ) {
        end += spill.write(zeros.clear(), end);
      }
      return spill.map(FileChannel.MapMode.READ_WRITE, start, size);
    } catch (IOException e) {
      throw new UncheckedIOException(
          new IOException(
              "cannot buffer a Parquet page of "
                  + size
                  + " bytes in "
                  + System.getProperty("java.io.tmpdir")
                  + " ("
                  + e.getMessage()
                  + "); free some space, or set -Djava.io.tmpdir in BYSSUS_JAVA_OPTS",
              e));
    }
  }

  /** Invalidates all buffers. */
  @Override
  public void close() throws IOException {
    if (spill != null && spill.isOpen()) {
      // Otherwise the disk space stays in use until the mappings are garbage-collected.
      try (FileChannel file = spill) {
        file.truncate(0);
      }
    }
  }
}
