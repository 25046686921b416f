package io.byssus.cli.signals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.cli.core.Streams;
import io.byssus.cli.core.TransferProgress;
import io.byssus.cli.export.UnfinishedFile;
import io.byssus.cli.imports.WholeRow;
import io.byssus.cli.imports.WholeRows;
import io.byssus.events.TimeFormat;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** The options of {@code signals values --labels}, and the run that they describe. */
final class TrainingOptions {
  /** Stands for all aggregates in {@link #keyColumns}. */
  private static final String ALL = "";

  @Option(
      names = "--labels",
      paramLabel = "FILE",
      description =
          "A CSV, JSON Lines or Parquet file, a directory of such files, or - for standard"
              + " input. Each row needs a key and a time.")
  private Path labels;

  @Option(
      names = "--key-column",
      paramLabel = "[NAME=]COLUMN",
      description =
          "The key column in --labels. With NAME=, it applies to that aggregate only. May be"
              + " repeated. Default: user")
  private List<String> keyColumnTexts = List.of();

  @Option(
      names = "--time-column",
      paramLabel = "COLUMN",
      defaultValue = "time",
      description = "The time column in --labels. Default: ${DEFAULT-VALUE}")
  private String timeColumn;

  @Option(
      names = "--time-unit",
      paramLabel = "UNIT",
      description = "The unit of numeric times in --labels, such as seconds. Default: milliseconds")
  private String timeUnit;

  @Option(
      names = "--time-zone",
      paramLabel = "ZONE",
      description = "The time zone for text timestamps in --labels that have no offset, as in UTC.")
  private String timeZone;

  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      description =
          "The encoding of --labels files without a byte-order mark, as in windows-1252. Default:"
              + " UTF-8")
  private Charset encoding;

  @Option(
      names = "--output",
      paramLabel = "FILE",
      description =
          "Write the training set to a file: Parquet with typed columns if its name ends with"
              + " .parquet, otherwise JSON Lines. The file is created or replaced only if the"
              + " command succeeds.")
  private Path output;

  @Option(
      names = "--allow-inexact",
      description =
          "Accept labels whose values may include later changes of rows, lack lost input, or"
              + " contain error values. Without this option, such a label fails the command.")
  private boolean allowInexact;

  private final Map<String, String> keyColumns = new HashMap<>();
  private TimeFormat timeFormat;

  boolean hasLabels() {
    return labels != null;
  }

  /**
   * Checks the options.
   *
   * @param names of the aggregates
   * @throws IllegalArgumentException with a message for the user
   */
  void prepare(List<String> names) {
    timeFormat = TimeFormat.of(timeUnit, timeZone);
    if (output != null && labels == null) {
      throw new IllegalArgumentException("--output needs --labels FILE");
    }
    if (allowInexact && labels == null) {
      throw new IllegalArgumentException("--allow-inexact needs --labels FILE");
    }
    for (String text : keyColumnTexts) {
      int equals = text.indexOf('=');
      // A column's name can contain an equals sign too.
      boolean named = equals > 0 && names.contains(text.substring(0, equals));
      String name = named ? text.substring(0, equals) : ALL;
      String column = named ? text.substring(equals + 1) : text;
      if (column.isEmpty()) {
        throw new IllegalArgumentException("--key-column '" + text + "' names no column");
      } else if (keyColumns.put(name, column) != null) {
        throw new IllegalArgumentException(
            "--key-column is given twice for %s; use NAME=COLUMN once for each of %s"
                .formatted(named ? name : "all aggregates", names));
      }
    }
    if (keyColumns.getOrDefault(ALL, "").contains("=") && keyColumns.keySet().containsAll(names)) {
      throw new IllegalArgumentException(
          "--key-column " + keyColumns.get(ALL) + " names none of " + names);
    }
  }

  String keyColumn(String aggregate) {
    return keyColumns.getOrDefault(aggregate, keyColumns.getOrDefault(ALL, "user"));
  }

  /** Builds the training set, and reports on it. */
  void run(List<AggregateLookup> aggregates, Clock clock, Streams streams)
      throws IOException, InterruptedException {
    var progress = new TransferProgress(streams.err(), System::nanoTime);
    var run = new Run(aggregates, clock, streams, progress);
    boolean toFile = output != null && !output.toString().equals("-");
    if (toFile) {
      writeFile(run);
    } else {
      run.into(
          batch -> {
            streams.out().print(jsonLines(batch));
            if (streams.out().checkError()) {
              throw new IOException("failed to write the training set to standard output");
            }
          });
    }
    progress.done(run.written, toFile ? "written to " + output : "written");
    run.report.forEach(streams.err()::println);
  }

  private void writeFile(Run run) throws IOException, InterruptedException {
    if (Files.isRegularFile(labels) && Files.exists(output) && Files.isSameFile(labels, output)) {
      throw new ByssusException(
          ErrorCode.INVALID_REQUEST, "--output would replace the labels; specify another file");
    }
    try (var file = new UnfinishedFile(output, true)) {
      if (output.toString().toLowerCase(Locale.ROOT).endsWith(".parquet")) {
        try (var parquet = new ParquetSink(run.aggregates, timeColumn)) {
          run.into(parquet);
          run.report.addAll(parquet.finish(file.stream()));
        }
      } else {
        run.into(batch -> file.stream().write(jsonLines(batch).getBytes(UTF_8)));
      }
      file.finish();
    }
  }

  private static String jsonLines(List<TrainingSet.Label> batch) {
    return batch.stream().map(label -> label.json() + "\n").collect(Collectors.joining());
  }

  /** Replaces the advice about options that only {@code byssus import} has. */
  private static ByssusException withOwnAdvice(ByssusException e) {
    String message =
        e.getMessage()
            .replace(
                "if there is no header, name the columns with --columns",
                "add a header, or name its columns with --key-column and --time-column")
            .replace("has the partition key column", "has the key and time columns")
            .replace(
                "name the partition key's column with --partition-key, or all columns with"
                    + " --columns",
                "remove the rows above the header")
            .replace("select other columns with --value", "remove it");
    return message.equals(e.getMessage())
        ? e
        : new ByssusException(ErrorCode.INVALID_REQUEST, message, e);
  }

  private final class Run {
    private final List<AggregateLookup> aggregates;
    private final Clock clock;
    private final Streams streams;
    private final TransferProgress progress;
    private final List<String> report = new ArrayList<>();
    private long written;

    Run(List<AggregateLookup> aggregates, Clock clock, Streams streams, TransferProgress progress) {
      this.aggregates = aggregates;
      this.clock = clock;
      this.streams = streams;
      this.progress = progress;
    }

    void into(TrainingSet.Sink sink) throws IOException, InterruptedException {
      List<String> columns = new ArrayList<>(List.of(timeColumn));
      aggregates.forEach(aggregate -> columns.add(aggregate.keyColumn()));
      try (WholeRows rows =
              WholeRows.open(labels, streams.in(), columns, Optional.ofNullable(encoding));
          var set =
              new TrainingSet(aggregates, timeColumn, timeFormat, allowInexact, clock, sink)) {
        for (Optional<WholeRow> row = rows.next(); row.isPresent(); row = rows.next()) {
          if (set.add(row.get())) {
            OptionalInt percent = rows.percentRead();
            progress.report(
                set.written(),
                percent.isPresent() ? percent.getAsInt() + " % of " + labels : "from " + labels);
          }
        }
        set.flush();
        written = set.written();
        report.addAll(set.report());
      } catch (ByssusException e) {
        throw withOwnAdvice(e);
      }
    }
  }
}
