package io.byssus.cli.imports;

import io.byssus.client.admin.ConflictRule;
import io.byssus.files.DataFile;
import io.byssus.files.LocalFiles;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.parquet.ParquetFile;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** An input whose encoding, format and columns are found. */
public final class ImportInput implements Closeable {
  /** Titles and a header have room in it. */
  private static final int START = 1 << 16;

  private final Closeable source;
  private final Charset charset;
  private final RowReader rows;
  private final ColumnOptions columns;

  private ImportInput(Closeable source, Charset charset, RowReader rows, ColumnOptions columns) {
    this.source = source;
    this.charset = charset;
    this.rows = rows;
    this.columns = columns;
  }

  /**
   * Opens an input, and reads up to its first row.
   *
   * @param in closed by {@link #close}
   * @throws ByssusException where it is no such input, or it is not clear how to read it
   */
  public static ImportInput open(InputStream in, InputOptions options, ColumnOptions columns)
      throws IOException {
    var stream = new PushbackInputStream(in, ParquetFile.SIGNATURE_BYTES);
    byte[] signature = stream.readNBytes(ParquetFile.SIGNATURE_BYTES);
    stream.unread(signature);
    return isParquet(signature, options)
        ? spool(stream, options, columns)
        : text(stream, "", options, columns, List.of()).orElseThrow(ImportInput::empty);
  }

  /** Opens files as one table. Parquet is read in place. */
  public static ImportInput open(InputFiles input, InputOptions options, ColumnOptions columns)
      throws IOException {
    if (input.isParquet(options)) {
      ParquetRows rows = parquetRows(input, options);
      return new ImportInput(rows, StandardCharsets.UTF_8, rows, columns);
    }
    var parts = new TextParts(input, options, columns);
    try {
      if (!parts.openNext()) {
        throw empty();
      }
      return new ImportInput(parts, parts.current().charset, new PartRows(input, parts), columns);
    } catch (IOException | RuntimeException e) {
      parts.close();
      throw e;
    }
  }

  private static ByssusException empty() {
    return new ByssusException(ErrorCode.INVALID_REQUEST, "the input is empty");
  }

  private static boolean isParquet(byte[] signature, InputOptions options) {
    return options
        .format()
        .map(ImportFormat.PARQUET::equals)
        .orElseGet(() -> ParquetFile.isParquet(signature));
  }

  private static ParquetRows parquetRows(InputFiles input, InputOptions options)
      throws IOException {
    if (options.encoding().isPresent()
        || options.delimiter().isPresent()
        || !options.columns().isEmpty()) {
      throw new ByssusException(
          ErrorCode.INVALID_REQUEST,
          "--encoding, --delimiter and --columns do not apply to Parquet; remove them. To store"
              + " only some columns, list them in --value");
    }
    return new ParquetRows(input);
  }

  /** Copies a stream to a temporary file, because Parquet's metadata is at the end. */
  private static ImportInput spool(InputStream in, InputOptions options, ColumnOptions columns)
      throws IOException {
    Path copy = Files.createTempFile("byssus-", ".parquet");
    copy.toFile().deleteOnExit();
    try {
      try (in;
          OutputStream out = Files.newOutputStream(copy)) {
        in.transferTo(out);
      } catch (IOException e) {
        throw new IOException(
            "cannot copy the Parquet input to "
                + copy
                + " ("
                + e.getMessage()
                + "); specify a file instead of a pipe",
            e);
      }
      ParquetRows rows =
          parquetRows(
              new InputFiles(new LocalFiles(), List.of(DataFile.of(LocalFiles.entry(copy)))),
              options);
      Closeable source =
          () -> {
            rows.close();
            Files.deleteIfExists(copy);
          };
      return new ImportInput(source, StandardCharsets.UTF_8, rows, columns);
    } catch (IOException | RuntimeException e) {
      Files.deleteIfExists(copy);
      throw e;
    }
  }

  /**
   * Opens JSON lines or CSV, and returns empty if there is no text.
   *
   * @param name of the file, which may indicate its codec
   * @param partition the columns that the file's folders supply
   */
  static Optional<ImportInput> text(
      InputStream in,
      String name,
      InputOptions options,
      ColumnOptions columns,
      List<String> partition)
      throws IOException {
    InputText input = InputText.open(in, name, options.encoding());
    BufferedReader buffered = new BufferedReader(input.reader(), START);
    String start = start(buffered);
    String content = start.stripLeading();
    if (content.isEmpty() && start.length() < START) {
      buffered.close();
      return Optional.empty();
    }
    boolean json =
        options
            .format()
            .map(ImportFormat.JSONL::equals)
            .orElse(content.startsWith("{") || content.startsWith("["));
    RowReader rows =
        json
            ? new JsonRows(input.reader(), buffered)
            : new CsvRows(input.reader(), buffered, layout(start, options, columns, partition));
    return Optional.of(new ImportInput(input.reader(), input.charset(), rows, columns));
  }

  private static CsvLayout layout(
      String start, InputOptions options, ColumnOptions columns, List<String> partition) {
    return options.columns().isEmpty()
        ? CsvLayout.find(start, options.delimiter(), columns, partition)
        : CsvLayout.named(start, options.delimiter(), options.columns());
  }

  /** The first characters, which stay to be read. */
  private static String start(BufferedReader reader) throws IOException {
    reader.mark(START);
    char[] start = new char[START];
    int length = 0;
    int count = 0;
    while (length < START && count >= 0) {
      count = reader.read(start, length, START - length);
      length += Math.max(0, count);
    }
    reader.reset();
    return new String(start, 0, length);
  }

  /**
   * Reads its records. Once.
   *
   * @param rule of the namespace; empty: not known
   * @param rejected takes the rows that are no records; empty: the first ends the reading
   * @throws ByssusException where it is not clear which columns make a record
   */
  public RecordReader records(Optional<ConflictRule> rule, Optional<RejectedRows> rejected) {
    return new RecordReader(rows, new RecordMapping(columns, rows.columns(), rule), rejected);
  }

  RowReader rows() {
    return rows;
  }

  /** What must stand before rejected rows, so that they can be imported like this input. */
  public String header() {
    return rows.header();
  }

  /** The encoding that was found. */
  public Charset charset() {
    return charset;
  }

  /** How the input was understood, for people. */
  public String description() {
    return rows.description() + (rows instanceof ParquetRows ? "" : ", " + charset.name());
  }

  /** The percentage that was read, if the input declares its number of rows or bytes. */
  public OptionalInt percentRead() {
    return rows.percentRead();
  }

  @Override
  public void close() throws IOException {
    source.close();
  }
}
