package io.byssus.cli.imports;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.imports.WholeRow.Cell;
import io.byssus.cli.imports.WholeRow.Form;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Reads rows with all their columns, from a stream, a file, or a directory of part files in any
 * {@link ImportFormat}. Failures to understand the input are {@link ByssusException}s.
 */
public final class WholeRows implements Closeable {
  private final List<String> requested;
  private final InputOptions options;

  /** The files of a directory of text files; otherwise null. */
  private TextParts parts;

  private ImportInput input;

  private WholeRows(List<String> requested, Optional<Charset> encoding) {
    this.requested = List.copyOf(requested);
    this.options = new InputOptions(Optional.empty(), encoding, Optional.empty(), List.of());
  }

  /**
   * Opens an input.
   *
   * @param path {@code -} for {@code standardInput}
   * @param requested the columns that identify a CSV header and become {@link WholeRow#cells}
   */
  public static WholeRows open(
      Path path, InputStream standardInput, List<String> requested, Optional<Charset> encoding)
      throws IOException {
    var rows = new WholeRows(requested, encoding);
    ColumnOptions columns = ColumnOptions.requiring(requested);
    if (path.toString().equals("-")) {
      rows.input = ImportInput.open(standardInput, rows.options, columns);
      return rows;
    }
    Optional<InputFiles> files = InputFiles.of(path, rows.options);
    if (files.isEmpty()) {
      rows.input = rows.openText(path, columns);
    } else if (files.get().isParquet(rows.options)) {
      rows.input = ImportInput.open(files.get(), rows.options, columns);
    } else {
      rows.parts = new TextParts(files.get(), rows.options, columns);
    }
    return rows;
  }

  private ImportInput openText(Path file, ColumnOptions columns) throws IOException {
    InputStream in = Files.newInputStream(file);
    try {
      return ImportInput.open(in, options, columns);
    } catch (IOException | RuntimeException e) {
      in.close();
      throw e;
    }
  }

  /** Returns the next row, or empty at the end. */
  public Optional<WholeRow> next() throws IOException {
    try {
      Optional<Row> row = parts == null ? input.rows().next() : parts.next();
      while (row.isEmpty() && parts != null && parts.openNext()) {
        input = parts.current();
        row = parts.next();
      }
      return row.isEmpty() ? Optional.empty() : Optional.of(whole(row.get()));
    } catch (BadRowException e) {
      throw new ByssusException(
          ErrorCode.INVALID_REQUEST, inPart(e.placedIn(input.rows()).getMessage()), e);
    }
  }

  private String inPart(String text) {
    return parts == null ? text : parts.file().address() + ": " + text;
  }

  private WholeRow whole(Row row) throws BadRowException {
    ImportFormat format = ImportFormat.JSONL;
    Map<String, Object> stored = Map.of();
    ObjectNode object;
    String json;
    if (row instanceof CsvRow csv) {
      format = ImportFormat.CSV;
      object = csv.withAllColumns();
      json = new String(BadBytes.utf8(object.toString(), "the row", row.line()), UTF_8);
    } else if (row instanceof ParquetRow parquet) {
      format = ImportFormat.PARQUET;
      stored = parquet.values();
      object = parquet.json().json();
      json = new String(row.object(), UTF_8);
    } else {
      object = ((JsonRow) row).json();
      json = new String(row.object(), UTF_8);
    }
    Map<String, String> partition = parts == null ? Map.of() : parts.partition();
    for (Map.Entry<String, String> column : partition.entrySet()) {
      if (!object.has(column.getKey())) {
        json = object.put(column.getKey(), column.getValue()).toString();
      }
    }
    var columns =
        new Columns(
            object.properties().stream().map(field -> JsonRow.plain(field.getKey())).toList());
    Map<String, Cell> cells = new HashMap<>();
    for (String name : requested) {
      String column = object.has(name) ? name : columns.find(name).orElse(null);
      if (column != null) {
        cells.put(name, cell(object, column, stored.get(column)));
      }
    }
    return new WholeRow(
        inPart(input.rows().place(row.line())), format, cells, columns.names(), json, stored);
  }

  private static Cell cell(ObjectNode row, String column, Object stored) {
    JsonNode value = row.path(column);
    if (value.isTextual()) {
      return new Cell(column, value.textValue(), Form.TEXT);
    } else if (!row.hasNonNull(column)) {
      return new Cell(column, row.path(column + JsonRow.BASE64).asText(""), Form.BINARY);
    }
    return new Cell(
        column, value.toString(), stored instanceof Float ? Form.FLOAT32 : Form.LITERAL);
  }

  /** The percentage of the rows that were read, if the format declares their number. */
  public OptionalInt percentRead() {
    return input == null ? OptionalInt.empty() : input.percentRead();
  }

  @Override
  public void close() throws IOException {
    if (parts == null) {
      input.close();
    } else {
      parts.close();
    }
  }
}
