package io.byssus.parquet;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.SeekableByteChannel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.parquet.column.ColumnDescriptor;
import org.apache.parquet.column.page.PageReadStore;
import org.apache.parquet.column.page.PageReader;
import org.apache.parquet.format.RowGroup;
import org.apache.parquet.io.ColumnIOFactory;
import org.apache.parquet.io.ParquetDecodingException;
import org.apache.parquet.io.RecordReader;
import org.apache.parquet.schema.Type;

/**
 * Reads the rows of a Parquet file in order. Not thread-safe.
 *
 * <p>A row or a struct is a {@code Map<String, Object>} in schema order, which includes nulls. A
 * list is a {@code List}. The other values are {@code Boolean}, {@code Long}, {@code BigDecimal}
 * (decimals, and unsigned integers above the range of {@code Long}), {@code Float}, {@code Double},
 * {@code String}, {@code byte[]}, {@code UUID}, {@code LocalDate}, {@code LocalTime}, {@code
 * OffsetTime}, {@code LocalDateTime}, {@code Instant}, and the types of {@link ParquetValue}.
 */
public final class ParquetFile implements Closeable {
  /** The number of bytes that {@link #isParquet} needs. */
  public static final int SIGNATURE_BYTES = Footer.SIGNATURE_BYTES;

  private final SeekableByteChannel file;
  private final Footer footer;
  private final List<ColumnDescriptor> columns;
  private final PageBuffers buffers;
  private RowGroupPages pages;
  private RecordReader<Map<String, Object>> rows;
  private int nextGroup;
  private long remaining;
  private long row;

  private ParquetFile(SeekableByteChannel file) throws IOException {
    this.file = file;
    this.footer = Footer.read(file);
    this.columns = footer.schema().getColumns();
    this.buffers = new PageBuffers(columns.size());
  }

  /**
   * Takes ownership of a channel and reads the footer. A channel throws {@link
   * UncheckedIOException} for a failure that must not be reported as damage.
   *
   * @throws UnreadableParquetException if the footer is invalid, or declares encryption or an
   *     unsupported codec
   */
  public static ParquetFile open(SeekableByteChannel file) throws IOException {
    try {
      return new ParquetFile(file);
    } catch (UncheckedIOException e) {
      file.close();
      throw e.getCause();
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  /** Whether an input that begins with these bytes is Parquet, which may be encrypted. */
  public static boolean isParquet(byte[] start) {
    return Footer.isSignature(start);
  }

  /** The names of the top-level columns. */
  public List<String> columnNames() {
    return footer.schema().getFields().stream().map(Type::getName).toList();
  }

  /** The number of rows in the file. */
  public long rowCount() {
    return footer.groups().stream().mapToLong(group -> group.num_rows).sum();
  }

  /**
   * Returns the next row, or empty at the end.
   *
   * @throws UnreadableParquetException if the data is damaged; no further row can be read
   */
  public Optional<Map<String, Object>> next() throws IOException {
    if (remaining == 0 && nextGroup == footer.groups().size()) {
      return Optional.empty();
    }
    row++;
    try {
      if (remaining == 0) {
        // Releases the previous group's dictionaries before the next ones are decoded.
        rows = null;
        pages = new RowGroupPages(footer.groups().get(nextGroup++));
        remaining = pages.getRowCount();
        rows =
            new ColumnIOFactory(footer.createdBy())
                .getColumnIO(footer.schema())
                .getRecordReader(pages, new RowAssembler(footer.schema()));
      }
      Map<String, Object> next = rows.read();
      if (--remaining == 0 && !pages.readers.values().stream().allMatch(ColumnPages::isComplete)) {
        throw new ParquetDecodingException("a column has more values than its row group has rows");
      }
      return Optional.of(next);
    } catch (RuntimeException e) {
      throw UnreadableParquetException.damaged("the data at row " + row, e);
    }
  }

  @Override
  public void close() throws IOException {
    try (file) {
      rows = null;
      buffers.close();
    }
  }

  private final class RowGroupPages implements PageReadStore {
    private final Map<ColumnDescriptor, ColumnPages> readers = new HashMap<>();
    private final long rowCount;

    RowGroupPages(RowGroup group) {
      this.rowCount = group.num_rows;
      for (int i = 0; i < columns.size(); i++) {
        ColumnDescriptor column = columns.get(i);
        var reader = new ColumnPages(file, group.columns.get(i).meta_data, buffers, i);
        long values = reader.getTotalValueCount();
        if (values < rowCount || (values > rowCount && column.getMaxRepetitionLevel() == 0)) {
          throw new ParquetDecodingException(
              "a column has " + values + " values for " + rowCount + " rows");
        }
        readers.put(column, reader);
      }
    }

    @Override
    public PageReader getPageReader(ColumnDescriptor column) {
      return readers.get(column);
    }

    @Override
    public long getRowCount() {
      return rowCount;
    }
  }
}
