package io.byssus.cli.transfer;

import io.byssus.cli.core.TransferProgress;
import io.byssus.cli.imports.Acknowledgements;
import io.byssus.cli.imports.BadRowException;
import io.byssus.cli.imports.ImportPoint;
import io.byssus.cli.imports.NamespaceImport;
import io.byssus.cli.imports.RecordReader;
import io.byssus.cli.imports.RepeatedKeys;
import io.byssus.cli.imports.ResumeFile;
import io.byssus.client.ByssusClient;
import io.byssus.client.OperationOptions;
import io.byssus.client.WriterOptions;
import io.byssus.client.admin.ConflictRule;
import io.byssus.client.admin.NamespaceDescription;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** One import into a namespace: where it begins, what it reports, and where it could go on. */
final class ImportRun {
  private final ByssusClient client;
  private final NamespaceDescription namespace;
  private final Optional<ResumeFile> resume;
  private final TransferProgress progress;
  private final PrintStream err;
  private final String cluster;
  private final boolean replaces;

  /**
   * @param resume holds how far an earlier run has come, if any
   * @param replaces whether the namespace is a staging namespace, which the caller commits
   */
  ImportRun(
      ByssusClient client,
      NamespaceDescription namespace,
      Optional<ResumeFile> resume,
      TransferProgress progress,
      PrintStream err,
      boolean replaces) {
    this.replaces = replaces;
    this.client = client;
    this.namespace = namespace;
    this.resume = resume;
    this.progress = progress;
    this.err = err;
    this.cluster = resume.isPresent() ? client.admin().describeCluster().id() : "";
  }

  /**
   * Writes all records.
   *
   * @param part how much of the input was read, for people
   * @return the number of records in the input
   * @throws RuntimeException what the first failed write failed with
   */
  long write(
      RecordReader records,
      WriterOptions options,
      UnaryOperator<OperationOptions> terms,
      Supplier<String> part)
      throws IOException, BadRowException {
    ImportPoint from = from();
    Acknowledgements outcome = new Acknowledgements(from);
    boolean complete = false;
    try {
      NamespaceImport.run(
          records,
          from,
          // After a replace or a rollback, the remaining rows must not go to the other table.
          () -> client.namespace(namespace.name()).writer(options, namespace.id()),
          terms,
          outcome,
          now -> {
            if (progress.report(now.written(), part.get())) {
              save(now);
            }
          });
      complete = outcome.failure().isEmpty();
    } finally {
      if (!complete) {
        stopped(outcome, records);
        warn(records, namespace.conflictRule(), err);
      }
    }
    if (outcome.failure().isPresent()) {
      throw outcome.failure().get().cause();
    }
    progress.done(outcome.written(), "written to " + namespace.name());
    if (outcome.present() > 0) {
      err.println("existing records left unchanged: " + TransferProgress.number(outcome.present()));
    }
    warn(records, namespace.conflictRule(), err);
    if (replaces) {
      save(outcome);
    } else if (resume.isPresent()) {
      resume.get().delete();
    }
    return outcome.settled().records();
  }

  private ImportPoint from() throws IOException {
    Optional<ResumeFile.Content> kept = resume.isPresent() ? resume.get().load() : Optional.empty();
    if (kept.isEmpty()) {
      return ImportPoint.START;
    }
    if (kept.get().replaces() && !replaces) {
      throw new ByssusException(
          ErrorCode.INVALID_REQUEST,
          "the --resume file belongs to an import with --replace; add that option");
    }
    if (!kept.get().equals(content(kept.get().point()))) {
      throw new ByssusException(
          ErrorCode.INVALID_REQUEST,
          "the --resume file belongs to an import into another namespace, or into one"
              + " that has been deleted; remove the file to import everything");
    }
    err.println("resuming after " + TransferProgress.records(kept.get().point().records()));
    return kept.get().point();
  }

  private ResumeFile.Content content(ImportPoint point) {
    return new ResumeFile.Content(cluster, namespace.id(), point, replaces, false);
  }

  private void save(Acknowledgements outcome) throws IOException {
    if (resume.isPresent()) {
      resume.get().save(content(outcome.settled()));
    }
  }

  private void stopped(Acknowledgements outcome, RecordReader records) throws IOException {
    save(outcome);
    if (outcome.written() + outcome.present() + outcome.failed() == 0) {
      err.println("nothing was written");
      return;
    }
    StringBuilder text = new StringBuilder("the import stopped; ");
    text.append(TransferProgress.records(outcome.written()));
    text.append(outcome.written() == 1 ? " is written" : " are written");
    if (outcome.failure().isPresent()) {
      text.append(", ").append(TransferProgress.number(outcome.failed()));
      text.append(" failed, for example at ").append(records.place(outcome.failure().get().line()));
    }
    text.append(
        resume.isPresent()
            ? ". Run the same command to resume after record "
                + TransferProgress.number(outcome.settled().records())
            : ". Running the same command again starts from the first row; use --resume FILE to"
                + " make an import resumable");
    err.println(text);
  }

  /**
   * Warns of a named column that no row had, which is most often misspelt, and of rows with the key
   * of an earlier row, whose key is most often too short.
   *
   * @param rule of the namespace; under {@code VERSION}, rows with one key are versions of one
   *     record
   */
  static void warn(RecordReader records, ConflictRule rule, PrintStream err) {
    if (!records.unseenColumns().isEmpty()) {
      err.println("warning: no row has a column " + String.join(", ", records.unseenColumns()));
    }
    RepeatedKeys repeated = records.repeated();
    if (rule != ConflictRule.VERSION && repeated.count() > 0) {
      err.println(
          "warning: rows with a duplicate key: "
              + TransferProgress.number(repeated.count())
              + ", the first in "
              + records.place(repeated.firstLine())
              + ". Only one record per key is kept; to keep all rows, use a --sort-key that"
              + " distinguishes them");
    }
  }
}
