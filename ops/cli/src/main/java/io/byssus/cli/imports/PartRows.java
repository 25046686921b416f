package io.byssus.cli.imports;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.files.DataFile;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Reads the text files of a folder as one table, with the columns of their {@code column=value}
 * folders. The "line" of a row has its file's index in the upper bits.
 */
final class PartRows implements RowReader {
  private static final int LINE_BITS = 40;

  private final InputFiles input;
  private final TextParts parts;
  private final RowReader first;
  private final String firstName;

  /** The folders' columns that the first file lacks. */
  private final List<String> added;

  private final Columns columns;

  /** Has the {@link #columns}; null for JSON lines. */
  private final CsvTable table;

  /** Starts with the open file of {@code parts}. */
  PartRows(InputFiles input, TextParts parts) {
    this.input = input;
    this.parts = parts;
    this.first = parts.current().rows();
    this.firstName = parts.file().address();
    this.added =
        input.files().stream()
            .flatMap(file -> file.partition().keySet().stream())
            .distinct()
            .filter(name -> !first.columns().names().contains(name))
            .toList();
    this.columns = first.columns().with(added);
    this.table = first instanceof CsvRows csv ? new CsvTable(csv.layout().with(columns)) : null;
  }

  @Override
  public Columns columns() {
    return columns;
  }

  @Override
  public Optional<Row> next() throws IOException, BadRowException {
    try {
      Optional<Row> row = parts.next();
      while (row.isEmpty() && parts.openNext()) {
        checkLikeFirst(parts.current().rows());
        row = parts.next();
      }
      return row.map(one -> one instanceof CsvRow csv ? extend(csv) : extend((JsonRow) one));
    } catch (BadRowException e) {
      throw e.movedBy(firstLine());
    }
  }

  private long firstLine() {
    return (long) parts.index() << LINE_BITS;
  }

  /** Rejected rows are written under one header. */
  private void checkLikeFirst(RowReader rows) {
    if (rows.getClass() != first.getClass()
        || (table != null && !rows.columns().equals(first.columns()))) {
      throw new ByssusException(
          ErrorCode.INVALID_REQUEST,
          "%s has another format or header than %s; import them separately"
              .formatted(parts.file().address(), firstName));
    }
  }

  private Row extend(CsvRow row) {
    List<String> own = row.cells().subList(0, first.columns().names().size());
    return new CsvRow(firstLine() + row.line(), added.isEmpty() ? own : withPartition(own), table);
  }

  private List<String> withPartition(List<String> own) {
    List<String> cells = new ArrayList<>(own);
    added.forEach(name -> cells.add(Objects.requireNonNullElse(parts.partition().get(name), "")));
    return cells;
  }

  /** The row's own text stays, so that no number loses a digit. */
  private Row extend(JsonRow row) {
    ObjectNode more = JsonNodeFactory.instance.objectNode();
    parts.partition().forEach(more::put);
    row.json().fieldNames().forEachRemaining(more::remove);
    String source = row.source();
    if (!more.isEmpty()) {
      String separator = row.json().isEmpty() ? "" : ",";
      source = source.substring(0, source.length() - 1) + separator + more.toString().substring(1);
    }
    return new JsonRow(firstLine() + row.line(), row.json().setAll(more), source);
  }

  @Override
  public String place(long line) {
    DataFile file = input.files().get((int) (line >> LINE_BITS));
    return "line " + (line & ((1L << LINE_BITS) - 1)) + " of " + file.address();
  }

  @Override
  public OptionalInt percentRead() {
    return OptionalInt.of(parts.percentRead());
  }

  @Override
  public String badRow() {
    RowReader rows = parts.current().rows();
    return rows instanceof CsvRows csv
        ? CsvRows.print(withPartition(csv.lastCells()), table.delimiter())
        : rows.badRow();
  }

  @Override
  public String header() {
    return first.header().isEmpty() || added.isEmpty()
        ? first.header()
        : first.header() + table.delimiter() + CsvRows.print(added, table.delimiter());
  }

  @Override
  public String description() {
    int files = input.files().size();
    return (files == 1 ? "" : String.format(Locale.ROOT, "%,d files of ", files))
        + first.description();
  }
}
