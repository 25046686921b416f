package io.byssus.cli.transfer;

import io.byssus.cli.core.Connection;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Streams;
import io.byssus.cli.core.TransferProgress;
import io.byssus.cli.imports.BadRowException;
import io.byssus.cli.imports.ImportInput;
import io.byssus.cli.imports.ImportedRecord;
import io.byssus.cli.imports.RecordReader;
import io.byssus.cli.imports.RejectedFile;
import io.byssus.cli.imports.RejectedRows;
import io.byssus.cli.imports.ResumeFile;
import io.byssus.cli.kv.LifetimeOptions;
import io.byssus.cli.kv.SessionFile;
import io.byssus.cli.namespaces.NamespacesCommand;
import io.byssus.client.ByssusClient;
import io.byssus.client.Condition;
import io.byssus.client.NamespaceNotFoundException;
import io.byssus.client.OperationOptions;
import io.byssus.client.Session;
import io.byssus.client.WriterOptions;
import io.byssus.client.admin.NamespaceDescription;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code byssus import}: writes the records of a file into a namespace. */
@Command(
    name = "import",
    sortOptions = false,
    description = {
      "Writes the records of a file, or of standard input, into a namespace.",
      "",
      "Reads what 'byssus export' writes, other JSON lines and CSV, packed by gzip or not. Each"
          + " row",
      "is one record. A row that is none ends the import, with its line and what is wrong.",
      "",
      "Importing a file again writes the same records again, which changes nothing unless others",
      "have changed them since; --if-absent leaves every record alone that is there. With --resume",
      "an import that was stopped goes on where it was, when the same command is run again.",
      "Exit code 0: every row is in the log."
    },
    footer = {
      "",
      "Examples:",
      "  byssus import --namespace places places.jsonl",
      "  byssus import --namespace places cities.csv.gz --partition-key country --sort-key id",
      "  byssus import --namespace places cities.csv --partition-key '{country}/{region}'"
          + " --dry-run",
      "  psql shop -c '\\copy users to stdout csv header' |",
      "    byssus import --namespace users --partition-key email"
    })
public final class ImportCommand implements Callable<Integer> {
  private static final int SHOWN = 5;

  /** The writes of one record follow each other, so thousands of them take their time. */
  private static final Duration WRITE_LIMIT = Duration.ofMinutes(2);

  /** Open writes: their bytes are held several times, and commands run in a small heap. */
  private static final WriterOptions WRITES =
      WriterOptions.defaults().withDeadline(WRITE_LIMIT).withMaxOpen(8_192, 16L * 1024 * 1024);

  private final Streams streams;

  @Mixin private ImportSource source;
  @Mixin private Connection connection;
  @Mixin private SessionFile sessionFile;
  @Mixin private LifetimeOptions lifetime;

  @Option(
      names = "--namespace",
      paramLabel = "NAMESPACE",
      required = true,
      description = "The namespace.")
  private String namespace;

  @Option(names = "--if-absent", description = "Write only records that are not there.")
  private boolean ifAbsent;

  @Option(
      names = "--resume",
      paramLabel = "FILE",
      description =
          "Keep in this file how far the import has come; where it is there, go on from that point."
              + " It is removed when everything is written.")
  private Path resume;

  @Option(
      names = "--rejected",
      paramLabel = "FILE",
      description =
          "Put rows that are no records into this file, and go on. It can be imported like the"
              + " input once it is mended. Exit code 1 where there are any.")
  private Path rejected;

  @Option(names = "--force", description = "Replace the file of --rejected where there is one.")
  private boolean force;

  @Option(
      names = "--dry-run",
      description =
          "Write nothing: read the whole input, and print its first records as they would be"
              + " written. Asks nothing of the cluster.")
  private boolean dryRun;

  public ImportCommand(Streams streams) {
    this.streams = streams;
  }

  @Override
  public Integer call() throws IOException {
    try (ImportInput input = source.open(streams)) {
      streams.err().println(source.name() + ": " + input.description());
      if (rejected == null) {
        return run(input, Optional.empty());
      }
      try (RejectedFile file =
          new RejectedFile(
              rejected, force, input.header(), input.charset(), streams.err()::println)) {
        int exit = run(input, Optional.of(file));
        file.finish();
        if (file.count() == 0) {
          return exit;
        }
        streams
            .err()
            .println(
                "byssus: rows that are no records: "
                    + TransferProgress.number(file.count())
                    + "; they are in "
                    + rejected);
        return ExitCodes.FAILED;
      } catch (FileAlreadyExistsException e) {
        streams.err().println("byssus: " + rejected + " exists already; --force replaces it");
        return ExitCodes.CONFLICT;
      }
    } catch (BadRowException e) {
      throw new ByssusException(
          ErrorCode.INVALID_REQUEST,
          e.getMessage() + ". With --rejected FILE such rows are put aside",
          e);
    }
  }

  private int run(ImportInput input, Optional<RejectedRows> bad)
      throws IOException, BadRowException {
    return dryRun ? show(input.records(Optional.empty(), bad)) : write(input, bad);
  }

  private int show(RecordReader records) throws IOException, BadRowException {
    long count = 0;
    for (Optional<ImportedRecord> next = records.next(); next.isPresent(); next = records.next()) {
      if (count++ < SHOWN) {
        streams.out().println(next.get().json());
      }
    }
    streams.err().println(TransferProgress.records(count) + "; nothing was written");
    ImportRun.reportUnseen(records, streams.err());
    ImportRun.reportRepeated(records, streams.err());
    return ExitCodes.OK;
  }

  private int write(ImportInput input, Optional<RejectedRows> bad)
      throws IOException, BadRowException {
    Session session = sessionFile.load();
    try (ByssusClient client = connection.open()) {
      ImportRun run =
          new ImportRun(
              client,
              describe(client),
              Optional.ofNullable(resume).map(ResumeFile::new),
              new TransferProgress(streams.err(), System::nanoTime),
              streams.err());
      run.write(
          input.records(Optional.of(run.rule()), bad),
          WRITES.withSession(session),
          this::terms,
          source::part);
      sessionFile.save(session);
    }
    return ExitCodes.OK;
  }

  private NamespaceDescription describe(ByssusClient client) {
    try {
      return client.admin().describeNamespace(namespace);
    } catch (NamespaceNotFoundException e) {
      throw NamespacesCommand.missing(namespace, e);
    }
  }

  private OperationOptions terms(OperationOptions ofRecord) {
    OperationOptions operation = lifetime.applied(ofRecord);
    return ifAbsent ? operation.withCondition(Condition.absent()) : operation;
  }
}
