package io.byssus.cli.imports;

import io.byssus.cli.text.SpreadsheetText;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;

/**
 * How a file of separated values is laid out. The header is the first row that has the columns from
 * which records are made, so titles may stand above it; and only one character separates them.
 *
 * @param delimiter between the columns
 * @param spaced whether a blank follows each delimiter: then it is no part of the columns
 * @param rowsBefore how many rows stand before the first record, the header included
 * @param columns their names; blank where the header has none
 * @param header the header's cells as they stand there; empty where there is no header
 */
record CsvLayout(
    char delimiter, boolean spaced, int rowsBefore, Columns columns, List<String> header) {
  private static final List<Character> DELIMITERS = List.of(',', ';', '\t', '|');

  /** A title may happen to be the name of a column; a header seldom has only one. */
  private static final Comparator<CsvLayout> FIRST =
      Comparator.comparing((CsvLayout layout) -> layout.header.size() == 1)
          .thenComparing(CsvLayout::rowsBefore);

  /** How many rows are looked at for a header. */
  private static final int ROWS = 50;

  /**
   * Finds the header.
   *
   * @param start of the file
   * @param partition the columns that its folders supply
   * @throws ByssusException where no row is one
   */
  static CsvLayout find(
      String start, Optional<Character> delimiter, ColumnOptions options, List<String> partition) {
    CsvLayout found =
        candidates(delimiter).stream()
            .flatMap(candidate -> headers(rows(start, candidate), candidate))
            .filter(layout -> options.fit(layout.columns.with(partition)))
            .min(FIRST)
            .orElseThrow(() -> missing(start, delimiter, options));
    found.checkTitles(rows(start, found.delimiter).subList(0, found.rowsBefore - 1));
    return found;
  }

  /** A row above the header with as many columns is no title: then the header may be a record. */
  private void checkTitles(List<List<String>> above) {
    long columns = Math.max(2, filled(header));
    for (List<String> row : above) {
      if (filled(row) >= columns) {
        throw new ByssusException(
            ErrorCode.INVALID_REQUEST,
            "cannot identify the header row: '"
                + String.join(delimiter + "", header)
                + "' has the partition key column, but '"
                + String.join(delimiter + "", row)
                + "' precedes it and could also be the header; name the partition key's column with"
                + " --partition-key, or all columns with --columns");
      }
    }
  }

  private static long filled(List<String> row) {
    return row.stream().filter(cell -> !cell.isBlank()).count();
  }

  private static Stream<CsvLayout> headers(List<List<String>> rows, char delimiter) {
    return IntStream.range(0, rows.size())
        .mapToObj(
            row -> {
              List<String> cells = rows.get(row);
              Columns columns = new Columns(cells.stream().map(CsvLayout::name).toList());
              return new CsvLayout(delimiter, isSpaced(cells), row + 1, columns, cells);
            });
  }

  /** This layout with more columns. */
  CsvLayout with(Columns all) {
    return new CsvLayout(delimiter, spaced, rowsBefore, all, header);
  }

  private static boolean isSpaced(List<String> header) {
    return header.size() > 1
        && header.stream().skip(1).allMatch(cell -> cell.startsWith(" ") && !cell.isBlank());
  }

  /** The column that a cell of a header names. */
  static String name(String cell) {
    return SpreadsheetText.text(cell).orElse(cell).replace('\u00A0', ' ').strip();
  }

  private static List<Character> candidates(Optional<Character> delimiter) {
    return delimiter.map(List::of).orElse(DELIMITERS);
  }

  /** Without a header, the names say how many columns there are. */
  static CsvLayout named(String start, Optional<Character> delimiter, List<String> names) {
    List<Character> fitting = new ArrayList<>();
    for (char candidate : candidates(delimiter)) {
      Optional<List<String>> first =
          rows(start, candidate).stream().filter(row -> !isBlank(row)).findFirst();
      if (first.isEmpty() || first.get().size() == names.size()) {
        fitting.add(candidate);
      }
    }
    if (fitting.isEmpty()) {
      throw new ByssusException(
          ErrorCode.INVALID_REQUEST,
          "the first row does not have the "
              + names.size()
              + " columns that --columns lists: "
              + firstLine(start)
              + "; name every column, or set the delimiter with --delimiter");
    }
    return new CsvLayout(fitting.get(0), false, 0, new Columns(names), List.of());
  }

  static boolean isBlank(Iterable<String> row) {
    for (String cell : row) {
      if (!cell.isBlank()) {
        return false;
      }
    }
    return true;
  }

  /** Rows as they stand: empty ones, too, and the blanks around values. */
  static CSVFormat format(char delimiter) {
    return CSVFormat.RFC4180.builder().setDelimiter(delimiter).setIgnoreEmptyLines(false).get();
  }

  CSVFormat format() {
    return format(delimiter).builder().setIgnoreSurroundingSpaces(spaced).get();
  }

  /** The first rows; fewer where one of them cannot be read, or is not all there. */
  private static List<List<String>> rows(String start, char delimiter) {
    List<List<String>> rows = new ArrayList<>();
    try (CSVParser parser = CSVParser.parse(new StringReader(start), format(delimiter))) {
      for (CSVRecord row : parser) {
        rows.add(row.toList());
        if (rows.size() == ROWS) {
          break;
        }
      }
    } catch (IOException | UncheckedIOException e) {
      // The reader of the whole file names the line, if it comes to that.
    }
    return rows;
  }

  private static ByssusException missing(
      String start, Optional<Character> delimiter, ColumnOptions options) {
    String header = ". The header seems to be: " + shown(likelyHeader(start, delimiter));
    return new ByssusException(
        ErrorCode.INVALID_REQUEST,
        options.named().isEmpty()
            ? "cannot identify the partition key: no column is named partition_key, id or"
                + " key. Name the column with --partition-key; if there is no header, also name"
                + " all columns with --columns"
                + header
            : "none of the first "
                + ROWS
                + " rows is a header with "
                + String.join(", ", options.named())
                + (delimiter.isPresent()
                    ? ""
                    : ", with any of the delimiters comma, semicolon, tab and |")
                + "; if there is no header, name the columns with --columns"
                + header);
  }

  /** The first row with most of the columns that there are; titles above it have few. */
  private static String likelyHeader(String start, Optional<Character> delimiter) {
    String likely = firstLine(start);
    long most = 1;
    for (char candidate : candidates(delimiter)) {
      List<List<String>> rows = rows(start, candidate);
      long widest = rows.stream().mapToLong(CsvLayout::filled).max().orElse(0);
      if (widest > most) {
        most = widest;
        likely =
            rows.stream()
                .filter(row -> 2 * filled(row) > widest)
                .findFirst()
                .map(row -> String.join(String.valueOf(candidate), row))
                .orElse(likely);
      }
    }
    return likely;
  }

  private static String firstLine(String start) {
    return shown(start.lines().filter(l -> !l.isBlank()).findFirst().orElse(""));
  }

  private static String shown(String line) {
    return line.length() > 200 ? line.substring(0, 200) + "…" : line;
  }
}
