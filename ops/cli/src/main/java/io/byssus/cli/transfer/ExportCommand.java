package io.byssus.cli.transfer;

import io.byssus.cli.core.Connection;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Subcommand;
import io.byssus.cli.core.TransferProgress;
import io.byssus.cli.export.ExportFormat;
import io.byssus.cli.export.NamespaceExport;
import io.byssus.cli.export.RecordSink;
import io.byssus.cli.export.UnfinishedFile;
import io.byssus.cli.kv.ReadLevel;
import io.byssus.cli.kv.SessionFile;
import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.ReadOptions;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllProgress;
import io.byssus.client.Session;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** {@code byssus export}: writes a whole namespace out. */
@Command(
    name = "export",
    description = {
      "Writes every record of a namespace to a file or to standard output.",
      "",
      "Reads several shards in parallel, and prints progress to standard error.",
      "",
      "jsonl: one object per line, with partition_key, sort_key, value, version and, if set,"
          + " expires. A key or value that is not UTF-8 is written as partition_key_base64,"
          + " sort_key_base64 or value_base64.",
      "csv: the columns partition_key, sort_key, value, version, expires and base64. A key or"
          + " value",
      "that is not UTF-8 is base64-encoded, and the row's base64 column then names that column.",
      "spreadsheet: CSV for Excel and LibreOffice. These programs convert 0012 to 12 and =1+1 to 2"
          + " even if quoted, so text is written as =\"0012\". In LibreOffice's import dialog,"
          + " select 'Evaluate formulas'. 'byssus import' reads all three formats without loss.",
      "",
      "Records are ordered within a shard, but not across shards. An export is not a snapshot:"
          + " concurrent writes may or may not be included. The --out file appears only when it is"
          + " complete. If the file already exists, the exit code is 6 unless --force is given."
          + " Without --out, the output is incomplete if the exit code is not 0."
    },
    footer = {
      "",
      "Examples:",
      "  byssus export --namespace places --out places.jsonl",
      "  byssus export --namespace places --format csv | gzip > places.csv.gz"
    })
public final class ExportCommand extends Subcommand {

  @Mixin private Connection connection;
  @Mixin private SessionFile sessionFile;
  @Mixin private ReadLevel level;

  @Option(
      names = "--namespace",
      paramLabel = "NAMESPACE",
      required = true,
      description = "The namespace.")
  private String namespace;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      defaultValue = "jsonl",
      converter = FormatText.class,
      description = "jsonl, csv or spreadsheet. Default: ${DEFAULT-VALUE}")
  private ExportFormat format;

  @Option(
      names = "--delimiter",
      paramLabel = "CHARACTER",
      defaultValue = ",",
      converter = DelimiterText.class,
      description =
          "The column delimiter; use tab for a tab. Excel expects ; in countries with a"
              + " decimal comma. Default: ${DEFAULT-VALUE}")
  private char delimiter;

  @Option(
      names = "--out",
      paramLabel = "FILE",
      description = "The file to write. Default: standard output")
  private Path out;

  @Option(names = "--force", description = "Replace the --out file if it exists.")
  private boolean force;

  @Option(
      names = "--parallelism",
      paramLabel = "N",
      defaultValue = "4",
      description = "How many shards are read at a time: 1 to 64. Default: ${DEFAULT-VALUE}")
  private int parallelism;

  @Override
  public Integer call() throws IOException {
    ScanAll settings = settings();
    Session session = sessionFile.load();
    ReadOptions reads = level.applied(sessionFile.reads(session));
    TransferProgress progress = new TransferProgress(streams.err(), System::nanoTime);
    try (ByssusClient client = connection.open()) {
      if (out == null) {
        toStandardOutput(client, settings, reads, progress);
      } else {
        toFile(client, settings, reads, progress);
      }
      sessionFile.save(session);
    } catch (FileAlreadyExistsException e) {
      streams.report(out + " exists already; --force replaces it");
      return ExitCodes.CONFLICT;
    } catch (ByssusClientException | IOException e) {
      streams
          .err()
          .println(
              "the export stopped after about "
                  + progress.soFar()
                  + "; "
                  + (out == null ? "the output is incomplete" : "nothing was written to " + out));
      throw e;
    }
    return ExitCodes.OK;
  }

  private ScanAll settings() {
    try {
      return ScanAll.defaults().withParallelism(parallelism);
    } catch (IllegalArgumentException e) {
      throw usage("--parallelism: " + e.getMessage());
    }
  }

  private void toFile(
      ByssusClient client, ScanAll settings, ReadOptions reads, TransferProgress progress)
      throws IOException {
    try (UnfinishedFile file = new UnfinishedFile(out, force)) {
      RecordSink sink = format.on(file.stream(), delimiter);
      long records =
          NamespaceExport.run(
              client.namespace(namespace), settings, reads, sink, done -> report(progress, done));
      file.finish();
      progress.done(records, "written to " + out);
    }
  }

  private void toStandardOutput(
      ByssusClient client, ScanAll settings, ReadOptions reads, TransferProgress progress)
      throws IOException {
    RecordSink sink = format.on(new Checked(streams.out()), delimiter);
    long records =
        NamespaceExport.run(
            client.namespace(namespace), settings, reads, sink, done -> report(progress, done));
    progress.done(records, "written");
  }

  private static void report(TransferProgress progress, ScanAllProgress done) {
    progress.report(done.records(), done.shardsDone() + " of " + done.shardCount() + " shards");
  }

  /** A print stream keeps its failures to itself; here a pipe that nobody reads ends the export. */
  private static final class Checked extends FilterOutputStream {
    private final PrintStream stream;

    Checked(PrintStream stream) {
      super(stream);
      this.stream = stream;
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      stream.write(bytes, from, length);
      if (stream.checkError()) {
        throw new IOException("cannot write to standard output");
      }
    }
  }

  /** Formats as people type them. */
  static final class FormatText implements ITypeConverter<ExportFormat> {
    @Override
    public ExportFormat convert(String text) {
      return switch (text) {
        case "jsonl" -> ExportFormat.JSONL;
        case "csv" -> ExportFormat.CSV;
        case "spreadsheet" -> ExportFormat.SPREADSHEET;
        default ->
            throw new TypeConversionException(
                "'" + text + "' is not a format; use jsonl, csv or spreadsheet");
      };
    }
  }
}
