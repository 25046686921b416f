package io.byssus.cli.imports;

import io.byssus.files.DataFile;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.parquet.ParquetFile;
import io.byssus.parquet.UnreadableParquetException;
import java.io.Closeable;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;

/**
 * Reads a Parquet file, or the files of a directory in turn. The "line" of a row is its number in
 * the whole input.
 */
final class ParquetRows implements RowReader, Closeable {
  /** The files that have rows, by the number of their first row. */
  private final NavigableMap<Long, DataFile> parts = new TreeMap<>();

  private final Columns columns;
  private final InputFiles input;
  private long total;
  private long row;
  private DataFile part;
  private Map<String, String> partition;
  private ParquetFile file;

  /** Reads every footer, so that a truncated or unsupported file fails before the first write. */
  ParquetRows(InputFiles input) throws IOException {
    this.input = input;
    Set<String> names = new LinkedHashSet<>();
    for (DataFile each : input.files()) {
      try (ParquetFile opened = ParquetFile.open(input.store().channel(each.entry()))) {
        opened.columnNames().forEach(name -> names.add(JsonRow.plain(name)));
        names.addAll(each.partition().keySet());
        if (opened.rowCount() > 0) {
          parts.put(total + 1, each);
          total += opened.rowCount();
        }
      } catch (UnreadableParquetException e) {
        throw invalid(each, e.getMessage(), e);
      }
    }
    if (names.isEmpty()) {
      throw new ByssusException(ErrorCode.INVALID_REQUEST, "the input is empty: it has no columns");
    }
    this.columns = new Columns(List.copyOf(names));
  }

  private ByssusException invalid(DataFile part, String problem, Throwable cause) {
    String subject = input.isSingle() ? "the input" : part.address();
    return new ByssusException(ErrorCode.INVALID_REQUEST, subject + " " + problem, cause);
  }

  @Override
  public Columns columns() {
    return columns;
  }

  @Override
  public Optional<Row> next() throws IOException {
    if (row == total) {
      return Optional.empty();
    }
    row++;
    try {
      if (parts.containsKey(row)) {
        openPart();
      }
      Map<String, Object> values = file.next().orElseThrow();
      for (Map.Entry<String, String> column : partition.entrySet()) {
        if (!values.containsKey(column.getKey())) {
          values.put(column.getKey(), column.getValue());
        }
      }
      return Optional.of(ParquetRow.of(row, values));
    } catch (UnreadableParquetException e) {
      throw invalid(part, e.getMessage(), e);
    } catch (OutOfMemoryError e) {
      // Pages have a budget, but decoded dictionaries and single rows do not.
      close();
      throw invalid(
          part,
          "has dictionaries or a row that exceed the heap of "
              + (Runtime.getRuntime().maxMemory() >> 20)
              + " MiB. Increase the heap, as in BYSSUS_JAVA_OPTS=-Xmx2g",
          e);
    }
  }

  private void openPart() throws IOException {
    close();
    part = parts.get(row);
    partition = part.partition();
    file = ParquetFile.open(input.store().channel(part.entry()));
    Long next = parts.higherKey(row);
    if (row + file.rowCount() != (next == null ? total + 1 : next)) {
      throw invalid(part, "changed during the import; run the import again", null);
    }
  }

  @Override
  public String place(long line) {
    Map.Entry<Long, DataFile> first = parts.floorEntry(line);
    return "row "
        + (line - first.getKey() + 1)
        + (input.isSingle() ? "" : " of " + first.getValue().address());
  }

  @Override
  public OptionalInt percentRead() {
    return OptionalInt.of(total == 0 ? 100 : (int) (row * 100 / total));
  }

  @Override
  public String badRow() {
    throw new IllegalStateException("next() rejects no Parquet row");
  }

  @Override
  public String header() {
    return "";
  }

  @Override
  public String description() {
    int files = input.files().size();
    return "Parquet, "
        + String.format(Locale.ROOT, "%,d", total)
        + (total == 1 ? " row" : " rows")
        + (files == 1 ? "" : " in " + String.format(Locale.ROOT, "%,d", files) + " files");
  }

  @Override
  public void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }
}
