package io.byssus.cli.transfer;

import io.byssus.cli.core.TransferProgress;
import io.byssus.cli.imports.RecordReader;
import io.byssus.client.LoadOptions;
import io.byssus.client.LoadPath;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Whether an import replaces its namespace, and which inputs may do that. */
final class ReplaceOptions {
  @Option(
      names = "--replace",
      description =
          "Replace all records of the namespace atomically, once the whole input is loaded. Exit"
              + " code 0 only if the namespace was replaced. To undo, run 'byssus namespaces"
              + " rollback'.")
  private boolean replace;

  @Option(
      names = "--discard-writes",
      description =
          "With --replace: replace the namespace even if other clients write to it during the load."
              + " Their writes remain only in the previous table.")
  private boolean discardWrites;

  @Option(
      names = "--delete-older",
      description =
          "After the import, delete the records whose version is lower than the input's. Use it if"
              + " other clients write to the namespace and its conflict rule is 'version'. All rows"
              + " need the same version; --version can then be a number.")
  private boolean deleteOlder;

  @Option(
      names = "--min-records",
      paramLabel = "N",
      description =
          "With --replace or --delete-older: keep the old records if the input has fewer than N"
              + " records. Default: 1")
  private Long minRecords;

  @Option(
      names = "--max-rejected",
      paramLabel = "N",
      description =
          "Keep the old records if more than N rows are rejected. Requires --rejected, and either"
              + " --replace or --delete-older. Default: 0")
  private Long maxRejected;

  @Option(
      names = "--via",
      paramLabel = "PATH",
      description =
          "With --replace: 'files' uploads sorted files to the cluster's object store, and 'log'"
              + " writes through Kafka. Default: files if the cluster has a store and the input"
              + " has at least 64 MiB")
  private String via;

  @Option(
      names = "--spool-dir",
      paramLabel = "DIR",
      description =
          "With --replace: the directory for sorting records when loading via files. Needs up to 64"
              + " MiB for each shard. Default: the temporary directory")
  private Path spoolDirectory;

  /**
   * @param conditional whether the writes have conditions, which only the log can decide
   */
  LoadOptions loadOptions(OptionalLong inputBytes, boolean conditional, PrintStream err) {
    LoadPath path =
        "files".equals(via)
            ? LoadPath.FILES
            : via != null || conditional ? LoadPath.LOG : LoadPath.AUTO;
    Path directory =
        spoolDirectory == null ? LoadOptions.defaults().spoolDirectory() : spoolDirectory;
    return new LoadOptions(path, inputBytes, directory, err::println);
  }

  boolean deletesOlder() {
    return deleteOlder;
  }

  boolean replaces() {
    return replace;
  }

  boolean discardsWrites() {
    return discardWrites;
  }

  /**
   * @param skipsRows whether {@code --rejected} is given
   * @param conditional whether {@code --if-absent} is given
   */
  void validate(CommandLine command, boolean skipsRows, boolean conditional) {
    if (!replace && (via != null || spoolDirectory != null)) {
      throw new ParameterException(command, "--via and --spool-dir require --replace");
    }
    if (!replace && discardWrites) {
      throw new ParameterException(command, "--discard-writes requires --replace");
    }
    if (via != null && !via.equals("files") && !via.equals("log")) {
      throw new ParameterException(command, "--via must be files or log, got '" + via + "'");
    }
    if (conditional && "files".equals(via)) {
      throw new ParameterException(command, "--if-absent cannot be combined with --via files");
    }
    if (deleteOlder && (replace || conditional)) {
      throw new ParameterException(
          command, "--delete-older cannot be combined with --replace or --if-absent");
    }
    if (!replace && !deleteOlder && (minRecords != null || maxRejected != null)) {
      throw new ParameterException(
          command, "--min-records and --max-rejected require --replace or --delete-older");
    }
    if (maxRejected != null && !skipsRows) {
      throw new ParameterException(command, "--max-rejected requires --rejected FILE");
    }
    if (minRecords() < 0 || maxRejected() < 0) {
      throw new ParameterException(command, "--min-records and --max-rejected must be at least 0");
    }
  }

  /**
   * Why an input that has been read to its end must not replace a namespace.
   *
   * @param rows the valid rows, of which those with the same key form one record
   */
  Optional<String> objection(RecordReader input, long rows, long rejected) {
    long records = rows - input.repeated().count();
    if (rejected > maxRejected()) {
      return Optional.of(
          "%s rejected, and --max-rejected is %d. Correct the input, or raise that limit"
              .formatted(
                  rejected == 1 ? "1 row was" : TransferProgress.number(rejected) + " rows were",
                  maxRejected()));
    }
    if (records < minRecords()) {
      return Optional.of(
          "the input has %s, and --min-records is %d. Check the input, or lower that limit"
              .formatted(TransferProgress.records(records), minRecords()));
    }
    if (deleteOlder && input.versions().size() != 1) {
      return Optional.of(
          "the rows do not have one common version. Give them one with --version NUMBER");
    }
    if (records > 0 && !input.unseenColumns().isEmpty()) {
      return Optional.of(
          "no row has a column %s. Correct the name, or remove it from the options"
              .formatted(String.join(", ", input.unseenColumns())));
    }
    return Optional.empty();
  }

  private long minRecords() {
    return minRecords == null ? 1 : minRecords;
  }

  private long maxRejected() {
    return maxRejected == null ? 0 : maxRejected;
  }
}
