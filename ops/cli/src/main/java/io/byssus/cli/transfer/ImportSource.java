package io.byssus.cli.transfer;

import com.google.common.io.CountingInputStream;
import io.byssus.cli.core.Streams;
import io.byssus.cli.imports.ColumnOptions;
import io.byssus.cli.imports.ImportFormat;
import io.byssus.cli.imports.ImportInput;
import io.byssus.cli.imports.InputFiles;
import io.byssus.cli.imports.InputOptions;
import io.byssus.cli.imports.Template;
import io.byssus.cli.kv.BytesText;
import io.byssus.files.S3Files;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** What is imported, and which columns make a record. */
final class ImportSource implements AutoCloseable {
  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description =
          "A file, a directory, an s3:// file or folder, or - for standard input. Default:"
              + " standard input")
  private String file;

  @Option(
      names = "--partition-key",
      paramLabel = "COLUMN",
      converter = TemplateText.class,
      description =
          "The partition key column, or a template with columns in braces, as in {country}/{city};"
              + " see 'byssus kv --help' for escapes. Default: the column named partition_key, id"
              + " or key")
  private Template partitionKey;

  @Option(
      names = "--sort-key",
      paramLabel = "COLUMN",
      converter = TemplateText.class,
      description =
          "The sort key column or template. Default: the column 'sort_key' if the input also has a"
              + " column 'partition_key', otherwise no sort key")
  private Template sortKey;

  @Option(
      names = "--value",
      paramLabel = "COLUMN",
      description =
          "The value column or template; several comma-separated columns form a JSON object."
              + " Default: the whole row as a JSON object. A column named 'value' is used instead"
              + " if the input has a column 'partition_key', or has two columns and no option"
              + " names a column.")
  private String value;

  @Option(
      names = "--version",
      paramLabel = "COLUMN",
      converter = TemplateText.class,
      description =
          "The version column or template, if the namespace's conflict rule is 'version'. Default:"
              + " the column 'version'")
  private Template version;

  @Option(
      names = "--expires",
      paramLabel = "COLUMN",
      converter = TemplateText.class,
      description =
          "The column or template of the expiry time, as in 2026-11-22T10:00:00Z; if a row's expiry"
              + " is empty, the namespace's default TTL applies. Default: the column 'expires' if"
              + " the input also has a column 'partition_key'")
  private Template expires;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      converter = FormatText.class,
      description = "jsonl, csv or parquet. Default: detected from the first bytes")
  private ImportFormat format;

  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      description =
          "The encoding of a file without a byte-order mark, as in windows-1252."
              + " Default: UTF-8")
  private Charset encoding;

  @Option(
      names = "--delimiter",
      paramLabel = "CHARACTER",
      converter = DelimiterText.class,
      description =
          "The CSV delimiter; use tab for a tab. Default: comma, semicolon, tab or |, detected from"
              + " the header row")
  private Character delimiter;

  @Option(
      names = "--columns",
      paramLabel = "NAME",
      split = ",",
      description = "Comma-separated column names, for CSV without a header.")
  private List<String> columns = List.of();

  @Mixin private BucketOptions bucket;

  private Optional<S3Files> store = Optional.empty();
  private Optional<InputFiles> files = Optional.empty();
  private ImportInput input;
  private CountingInputStream counted;
  private long size;

  private Path path() {
    return file == null || file.equals("-") ? null : Path.of(file);
  }

  /** The input's name, for people. */
  String name() {
    return path() == null ? "standard input" : file;
  }

  /** Opens the input. */
  ImportInput open(Streams streams) throws IOException {
    var options =
        new InputOptions(
            Optional.ofNullable(format),
            Optional.ofNullable(encoding),
            Optional.ofNullable(delimiter),
            columns);
    store = bucket.open(name());
    if (store.isPresent()) {
      files = Optional.of(InputFiles.of(store.get(), file));
    } else if (path() != null) {
      files = InputFiles.of(path(), options);
    }
    input =
        files.isPresent()
            ? ImportInput.open(files.get(), options, record())
            : openStream(streams, options);
    return input;
  }

  @Override
  public void close() {
    store.ifPresent(S3Files::close);
  }

  private ImportInput openStream(Streams streams, InputOptions options) throws IOException {
    InputStream in = path() == null ? streams.in() : Files.newInputStream(path());
    size = path() == null ? 0 : Files.size(path());
    counted = new CountingInputStream(in);
    try {
      return ImportInput.open(counted, options, record());
    } catch (IOException | RuntimeException e) {
      in.close();
      throw e;
    }
  }

  /** The size of the input; empty for a pipe. */
  OptionalLong bytes() throws IOException {
    if (files.isPresent()) {
      return OptionalLong.of(files.get().bytes());
    }
    return path() != null && Files.isRegularFile(path())
        ? OptionalLong.of(Files.size(path()))
        : OptionalLong.empty();
  }

  /** How much of it was read, from 0 to 1; 0 if its size is unknown. */
  double fractionRead() {
    if (input.percentRead().isPresent()) {
      return input.percentRead().getAsInt() / 100.0;
    }
    return size > 0 ? (double) counted.getCount() / size : 0;
  }

  /** How much of it was read, for people. */
  String part() {
    if (input.percentRead().isPresent()) {
      return input.percentRead().getAsInt() + " % of " + name();
    }
    return size > 0
        ? counted.getCount() * 100 / size + " % of " + file
        : (counted.getCount() >> 20) + " MiB read";
  }

  /** Reads a {@code --version} that is a number as the version of all rows, not as a column. */
  void allowConstantVersion() {
    version = version == null ? null : version.orNumber();
  }

  private ColumnOptions record() {
    boolean list = value != null && value.indexOf('{') < 0 && value.indexOf(',') >= 0;
    return new ColumnOptions(
        Optional.ofNullable(partitionKey),
        Optional.ofNullable(sortKey),
        value == null || list ? Optional.empty() : Optional.of(new TemplateText().convert(value)),
        list ? Stream.of(value.split(",")).map(String::strip).toList() : List.of(),
        Optional.ofNullable(version),
        Optional.ofNullable(expires));
  }

  /** Templates as people type them, with the escapes of {@link BytesText} between columns. */
  static final class TemplateText implements ITypeConverter<Template> {
    @Override
    public Template convert(String text) {
      try {
        return Template.parse(text, BytesText::parse);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
    }
  }

  /** Formats as people type them. */
  static final class FormatText implements ITypeConverter<ImportFormat> {
    @Override
    public ImportFormat convert(String text) {
      return switch (text) {
        case "jsonl" -> ImportFormat.JSONL;
        case "csv" -> ImportFormat.CSV;
        case "parquet" -> ImportFormat.PARQUET;
        default ->
            throw new TypeConversionException(
                "'" + text + "' is not a format; use jsonl, csv or parquet");
      };
    }
  }
}
