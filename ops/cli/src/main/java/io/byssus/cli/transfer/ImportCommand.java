package io.byssus.cli.transfer;

import io.byssus.cli.core.Connection;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Subcommand;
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
import io.byssus.cli.kv.StateFileText;
import io.byssus.cli.namespaces.NamespacesCommand;
import io.byssus.client.ByssusClient;
import io.byssus.client.Condition;
import io.byssus.client.LoadOptions;
import io.byssus.client.NamespaceNotFoundException;
import io.byssus.client.OperationOptions;
import io.byssus.client.Session;
import io.byssus.client.WriterOptions;
import io.byssus.client.admin.ConflictRule;
import io.byssus.client.admin.NamespaceDescription;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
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
      "Reads JSON Lines and CSV (optionally compressed), Parquet, and 'byssus export' output. Files"
          + " and folders can be on disk or in S3. Each row is one record. An invalid row stops the"
          + " import, which reports the row's position and problem.",
      "",
      "Importing a file again writes the same records again, overwriting any"
          + " changes made since;",
      "--if-absent leaves existing records unchanged. With --resume, running the same command",
      "again continues an interrupted import.",
      "Exit code 0: every row is in the log."
    },
    footer = {
      "",
      "Examples:",
      "  byssus import --namespace places places.jsonl",
      "  byssus import --namespace places cities.csv.gz --partition-key country --sort-key id",
      "  byssus import --namespace places cities.csv --partition-key '{country}/{region}'"
          + " --dry-run",
      "  byssus import --namespace places places.parquet --partition-key country --sort-key id",
      "  byssus import --namespace places places.jsonl --replace",
      "  byssus import --namespace places s3://exports/places/ --resume places.resume",
      "  psql shop -c '\\copy users to stdout csv header' |",
      "    byssus import --namespace users --partition-key email"
    })
public final class ImportCommand extends Subcommand {
  private static final int SHOWN = 5;

  /** The writes of one record follow each other, so thousands of them take their time. */
  private static final Duration WRITE_LIMIT = Duration.ofMinutes(2);

  /** Open writes: their bytes are held several times, and commands run in a small heap. */
  private static final WriterOptions WRITES =
      WriterOptions.defaults().withDeadline(WRITE_LIMIT).withMaxOpen(8_192, 16L * 1024 * 1024);

  @Mixin private ImportSource source;
  @Mixin private Connection connection;
  @Mixin private SessionFile sessionFile;
  @Mixin private LifetimeOptions lifetime;
  @Mixin private ReplaceOptions replace;

  @Option(
      names = "--namespace",
      paramLabel = "NAMESPACE",
      required = true,
      description = "The namespace.")
  private String namespace;

  @Option(names = "--if-absent", description = "Write only records that do not exist.")
  private boolean ifAbsent;

  @Option(
      names = "--resume",
      paramLabel = "FILE",
      converter = StateFileText.class,
      description =
          "Save progress in this file, and resume from it if it exists. The file is"
              + " removed when the import completes.")
  private Path resume;

  @Option(
      names = "--rejected",
      paramLabel = "FILE",
      description =
          "Write invalid rows to this file and continue. You can then correct the file and import"
              + " it with the same options. Exit code 1 if any row is rejected.")
  private Path rejected;

  @Option(names = "--force", description = "Replace the --rejected file if it exists.")
  private boolean force;

  @Option(
      names = "--dry-run",
      description =
          "Validate the whole input and print its first records, without writing them."
              + " Does not contact the cluster.")
  private boolean dryRun;

  @Override
  public Integer call() throws IOException {
    replace.validate(spec.commandLine(), rejected != null, ifAbsent);
    if (replace.deletesOlder()) {
      source.allowConstantVersion();
    }
    try (ImportSource closed = source;
        ImportInput input = source.open(streams)) {
      streams.err().println(source.name() + ": " + input.description());
      if (rejected == null) {
        return run(input, Optional.empty(), () -> 0);
      }
      try (RejectedFile file =
          new RejectedFile(
              rejected, force, input.header(), input.charset(), streams.err()::println)) {
        int exit = run(input, Optional.of(file), file::count);
        file.finish();
        if (file.count() == 0) {
          return exit;
        }
        streams.report(
            "rejected rows: "
                + TransferProgress.number(file.count())
                + "; they are in "
                + rejected);
        return replace.replaces() || replace.deletesOlder() ? exit : ExitCodes.FAILED;
      } catch (FileAlreadyExistsException e) {
        streams.report(rejected + " exists already; --force replaces it");
        return ExitCodes.CONFLICT;
      }
    } catch (BadRowException e) {
      throw new ByssusException(
          ErrorCode.INVALID_REQUEST, e.getMessage() + ". Use --rejected FILE to skip such rows", e);
    }
  }

  private int run(ImportInput input, Optional<RejectedRows> bad, LongSupplier badCount)
      throws IOException, BadRowException {
    return dryRun
        ? show(input.records(Optional.empty(), bad), badCount)
        : write(input, bad, badCount);
  }

  private int show(RecordReader records, LongSupplier badCount)
      throws IOException, BadRowException {
    long count = 0;
    for (Optional<ImportedRecord> next = records.next(); next.isPresent(); next = records.next()) {
      if (count++ < SHOWN) {
        streams.out().println(next.get().json());
      }
    }
    streams.err().println(TransferProgress.records(count) + "; nothing was written");
    ImportRun.warn(records, ConflictRule.LOG_ORDER, streams.err());
    Optional<String> objection =
        replace.replaces() || replace.deletesOlder()
            ? replace.objection(records, count, badCount.getAsLong())
            : Optional.empty();
    String refused =
        replace.replaces()
            ? "namespace " + namespace + " would not be replaced: "
            : "older records would not be deleted: ";
    objection.ifPresent(why -> streams.report(refused + why));
    return objection.isPresent() ? ExitCodes.FAILED : ExitCodes.OK;
  }

  private int write(ImportInput input, Optional<RejectedRows> bad, LongSupplier badCount)
      throws IOException, BadRowException {
    Session session = sessionFile.load();
    try (ByssusClient client = connection.open()) {
      NamespaceDescription named = describe(client);
      if (!replace.replaces()) {
        if (replace.deletesOlder() && named.conflictRule() != ConflictRule.VERSION) {
          throw usage(
              "--delete-older needs a namespace with the conflict rule 'version'; use --replace");
        }
        RecordReader records = input.records(Optional.of(named.conflictRule()), bad);
        long count = write(client, named, records, session);
        return replace.deletesOlder()
            ? deleteOlder(
                client,
                named,
                records,
                replace.objection(records, count, badCount.getAsLong()),
                session)
            : ExitCodes.OK;
      }
      LoadOptions options = replace.loadOptions(source.bytes(), ifAbsent, streams.err());
      return new ReplaceRun(client, namespace, options, resumeFile(), streams.err())
          .run(
              load -> {
                if (replace.discardsWrites()) {
                  load.discardWrites();
                }
                NamespaceDescription staging = load.staging();
                RecordReader records = input.records(Optional.of(staging.conflictRule()), bad);
                long count =
                    load.usesFiles()
                        ? new FileImportRun(load, source, streams.err())
                            .upload(records, this::terms)
                        : write(client, staging, records, session);
                return replace.objection(records, count, badCount.getAsLong());
              });
    }
  }

  /** Writes the records through the log, and returns their number. */
  private long write(
      ByssusClient client, NamespaceDescription target, RecordReader records, Session session)
      throws IOException, BadRowException {
    var progress = new TransferProgress(streams.err(), System::nanoTime);
    var run =
        new ImportRun(client, target, resumeFile(), progress, streams.err(), replace.replaces());
    long count = run.write(records, writes(session), this::terms, source::part);
    sessionFile.save(session);
    return count;
  }

  private WriterOptions writes(Session session) {
    return WRITES
        .withSession(session)
        .withWaitForDiskSpace(why -> streams.err().println("waiting: " + why));
  }

  private int deleteOlder(
      ByssusClient client,
      NamespaceDescription table,
      RecordReader records,
      Optional<String> objection,
      Session session)
      throws IOException {
    if (objection.isPresent()) {
      streams.report("older records were not deleted: " + objection.get());
      return ExitCodes.FAILED;
    }
    var progress = new TransferProgress(streams.err(), System::nanoTime);
    long version = records.versions().get(0);
    long older =
        OlderRecords.delete(
            client.namespace(namespace), table.id(), version, writes(session), progress);
    progress.done(older, "below version " + Long.toUnsignedString(version) + " deleted");
    sessionFile.save(session);
    return ExitCodes.OK;
  }

  private Optional<ResumeFile> resumeFile() {
    return Optional.ofNullable(resume).map(ResumeFile::new);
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
