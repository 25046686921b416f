package io.byssus.cli.imports;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.apache.commons.csv.CSVException;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVPrinter;
import org.apache.commons.csv.CSVRecord;

/** Reads separated values, quoted as in RFC 4180. */
final class CsvRows implements RowReader {
  private final EncodedReader text;
  private final CsvLayout layout;
  private final CSVParser parser;
  private final Iterator<CSVRecord> cells;
  private final CsvTable table;
  private final long headerLine;
  private List<String> last = List.of();

  /**
   * @param buffered reads {@code text}, from its beginning
   */
  CsvRows(EncodedReader text, BufferedReader buffered, CsvLayout layout) throws IOException {
    this.text = text;
    this.layout = layout;
    this.parser = CSVParser.parse(buffered, layout.format());
    this.cells = parser.iterator();
    this.table = new CsvTable(layout);
    long line = 0;
    for (int i = 0; i < layout.rowsBefore(); i++) {
      line = begin();
      cells.next();
    }
    this.headerLine = line;
  }

  /** The line on which the next row begins. */
  private long begin() {
    long line = parser.getCurrentLineNumber() + 1;
    text.rowBegins(line);
    return line;
  }

  @Override
  public Columns columns() {
    return layout.columns();
  }

  @Override
  public Optional<Row> next() throws IOException, BadRowException {
    while (true) {
      long line = begin();
      try {
        if (!cells.hasNext()) {
          return Optional.empty();
        }
        last = cells.next().toList();
      } catch (UncheckedIOException e) {
        if (!(e.getCause() instanceof CSVException)) {
          throw e.getCause();
        }
        throw unreadable(line, e);
      }
      if (!CsvLayout.isBlank(last)) {
        return Optional.of(row(line));
      }
    }
  }

  private Row row(long line) throws BadRowException {
    int expected = layout.columns().names().size();
    if (last.size() < expected) {
      throw new BadRowException(
          line,
          "has "
              + last.size()
              + " of "
              + expected
              + " columns; a value that contains a line break must be quoted");
    }
    for (int i = expected; i < last.size(); i++) {
      if (!last.get(i).isBlank()) {
        throw new BadRowException(
            line,
            "has a value, '"
                + last.get(i)
                + "', after the last of "
                + expected
                + " columns; a value that contains the delimiter must be quoted");
      }
    }
    if (isHeader()) {
      throw new BadRowException(line, "repeats the header; remove it");
    }
    return new CsvRow(line, last, table);
  }

  private boolean isHeader() {
    for (int i = 0; i < layout.header().size(); i++) {
      if (!CsvLayout.name(last.get(i)).equals(layout.columns().names().get(i))) {
        return false;
      }
    }
    return !layout.header().isEmpty();
  }

  /** Whatever follows a wrong quotation mark cannot be told apart. */
  private static ByssusException unreadable(long line, UncheckedIOException e) {
    return new ByssusException(
        ErrorCode.INVALID_REQUEST,
        "the row that begins on line "
            + line
            + " has unbalanced quotation marks: "
            + e.getCause().getMessage()
            + ". A quotation mark inside a quoted value must be doubled",
        e);
  }

  @Override
  public String badRow() {
    return print(last);
  }

  /** The cells of the row that was read last. */
  List<String> lastCells() {
    return last;
  }

  CsvLayout layout() {
    return layout;
  }

  @Override
  public String header() {
    return layout.header().isEmpty() ? "" : print(layout.header());
  }

  private String print(List<String> row) {
    return print(row, layout.delimiter());
  }

  /** One row, without a line end. */
  static String print(Iterable<String> row, char delimiter) {
    StringWriter text = new StringWriter();
    try (CSVPrinter printer =
        new CSVPrinter(text, CsvLayout.format(delimiter).builder().setRecordSeparator("").get())) {
      printer.printRecord(row);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString();
  }

  @Override
  public String description() {
    String between =
        switch (layout.delimiter()) {
          case '\t' -> "a tab";
          default -> "'" + layout.delimiter() + "'";
        };
    return "CSV, "
        + between
        + " between columns, "
        + (layout.header().isEmpty() ? "no header" : "the header in line " + headerLine);
  }
}
