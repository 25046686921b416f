package io.byssus.cli.transfer;

import io.byssus.cli.core.TransferProgress;
import io.byssus.cli.imports.BadRowException;
import io.byssus.cli.imports.ImportedRecord;
import io.byssus.cli.imports.RecordReader;
import io.byssus.client.Key;
import io.byssus.client.NamespaceLoad;
import io.byssus.client.OperationOptions;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Passes an input to a load from files. A resumed run reads the whole input again, and the SDK
 * skips the parts that are in the store.
 */
final class FileImportRun {
  private static final int RECORDS_PER_REPORT = 1_000;

  private final NamespaceLoad load;
  private final ImportSource source;
  private final PrintStream err;
  private volatile double read;

  FileImportRun(NamespaceLoad load, ImportSource source, PrintStream err) {
    this.load = load;
    this.source = source;
    this.err = err;
  }

  /** Uploads all records, and returns their number. */
  long upload(RecordReader records, UnaryOperator<OperationOptions> terms)
      throws IOException, BadRowException {
    var progress = new TransferProgress(err, System::nanoTime);
    load.trackInput(() -> read);
    long count = 0;
    try {
      for (Optional<ImportedRecord> next = records.next();
          next.isPresent();
          next = records.next()) {
        ImportedRecord record = next.get();
        Key key = Key.of(record.partitionKey(), record.sortKey());
        load.put(key, record.value(), terms.apply(record.operation()));
        if (++count % RECORDS_PER_REPORT == 0) {
          read = source.fractionRead();
          progress.report(count, source.part());
        }
      }
      read = 1;
      load.flush();
    } catch (UncheckedIOException e) {
      throw new IOException(e.getMessage() + "; --spool-dir selects another directory", e);
    }
    progress.done(count, "written to " + load.staging().name());
    ImportRun.warn(records, load.staging().conflictRule(), err);
    return count;
  }
}
