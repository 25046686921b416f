package io.byssus.storage.sort;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.CompressionType;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;

/**
 * A stable external sort. A <em>run</em> is a temporary RocksDB file, for its compression and
 * checksums; the values of one key form one of its rows. Not thread-safe.
 */
public final class RowSorter implements Closeable {
  private static final int ROW_OVERHEAD_BYTES = 64;
  private static final int BLOCK_BYTES = 64 << 10;

  private final Supplier<Path> names;
  private final long bufferBytes;
  private final Listener listener;
  private final Options options =
      new Options()
          .setCompressionType(CompressionType.LZ4_COMPRESSION)
          .setTableFormatConfig(
              new BlockBasedTableConfig().setBlockSize(BLOCK_BYTES).setNoBlockCache(true));
  private final List<Row> buffer = new ArrayList<>();
  private final List<Run> runs = new ArrayList<>();
  private long bufferedBytes;

  /** Observes the runs. */
  public interface Listener {
    /** A run of this size was written, and will be read once. */
    void written(long bytes);

    /** Some bytes of a run were read. An exception aborts the sort. */
    void read(long bytes) throws IOException;
  }

  private record Run(Path file, long bytes, long rawBytes) {}

  /** A sorter that holds about {@code bufferBytes} of heap. */
  public RowSorter(Supplier<Path> names, long bufferBytes, Listener listener) {
    this.names = names;
    this.bufferBytes = bufferBytes;
    this.listener = listener;
  }

  /** Adds a row. */
  public void add(Row row) throws IOException {
    buffer.add(row);
    bufferedBytes += row.key().length + row.value().length + ROW_OVERHEAD_BYTES;
    if (bufferedBytes >= bufferBytes) {
      addSorted(sortedBuffer());
    }
  }

  /** Adds rows as one run, before the rows that {@link #add} still holds in memory. */
  public void addSorted(SortedRows rows) throws IOException {
    ByteArrayOutputStream values = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(values);
    long rawBytes = 0;
    try (TableWriter writer = new TableWriter(options, names, Long.MAX_VALUE)) {
      for (Row row = rows.next(); row != null; values.reset()) {
        byte[] key = row.key();
        for (; row != null && Arrays.equals(key, row.key()); row = rows.next()) {
          out.writeInt(row.value().length);
          out.write(row.value());
        }
        writer.write(key, values.toByteArray());
        rawBytes += key.length + values.size();
      }
      for (Path file : writer.finish()) {
        runs.add(new Run(file, Files.size(file), rawBytes));
        listener.written(Files.size(file));
      }
    }
  }

  private SortedRows sortedBuffer() {
    List<Row> sorted = new ArrayList<>(buffer);
    sorted.sort(Row::compareKey);
    buffer.clear();
    bufferedBytes = 0;
    Iterator<Row> rows = sorted.iterator();
    return new SortedRows() {
      @Override
      public Row next() {
        return rows.hasNext() ? rows.next() : null;
      }

      @Override
      public void close() {}
    };
  }

  /** Adds all rows to a merge, as at most {@link MergedRows#MAX_SOURCES} runs and the buffer. */
  public void drainTo(MergedRows target) throws IOException {
    while (runs.size() > MergedRows.MAX_SOURCES) {
      List<Run> pass = List.copyOf(runs);
      runs.clear();
      for (int from = 0; from < pass.size(); from += MergedRows.MAX_SOURCES) {
        try (MergedRows group = new MergedRows()) {
          open(pass.subList(from, Math.min(pass.size(), from + MergedRows.MAX_SOURCES)), group);
          addSorted(group);
        }
      }
    }
    open(runs, target);
    runs.clear();
    target.add(sortedBuffer());
  }

  private void open(List<Run> group, MergedRows target) throws IOException {
    for (Run run : group) {
      target.add(new RunReader(run));
    }
  }

  /** Deletes its run when it is closed. */
  private final class RunReader implements SortedRows {
    private final Run run;
    private final SstFileReader file = new SstFileReader(options);
    private final ReadOptions reading = new ReadOptions();
    private SstFileReaderIterator rows;
    private byte[] key;
    private ByteBuffer values = ByteBuffer.allocate(0);
    private long rawBytes;
    private long reportedBytes;

    RunReader(Run run) {
      this.run = run;
    }

    @Override
    public Row next() throws IOException {
      try {
        if (!values.hasRemaining() && !nextKey()) {
          return null;
        }
      } catch (RocksDBException e) {
        throw new IOException(run.file + " cannot be read: " + e.getMessage(), e);
      }
      byte[] value = new byte[values.getInt()];
      values.get(value);
      return new Row(key, value);
    }

    private boolean nextKey() throws IOException, RocksDBException {
      if (rows == null) {
        file.open(run.file.toString());
        rows = file.newIterator(reading);
        rows.seekToFirst();
      }
      if (!rows.isValid()) {
        rows.status();
        return false;
      }
      key = rows.key();
      values = ByteBuffer.wrap(rows.value());
      rows.next();
      rawBytes += key.length + values.remaining();
      long read = (long) (run.bytes * ((double) rawBytes / run.rawBytes));
      if (read - reportedBytes >= BLOCK_BYTES || rawBytes == run.rawBytes) {
        listener.read(read - reportedBytes);
        reportedBytes = read;
      }
      return true;
    }

    @Override
    public void close() throws IOException {
      if (rows != null) {
        rows.close();
      }
      reading.close();
      file.close();
      Files.delete(run.file);
    }
  }

  /** Call this after the merge has been closed. Runs that were not drained stay on disk. */
  @Override
  public void close() {
    options.close();
  }
}
