package io.byssus.cli.imports;

import io.byssus.client.Key;
import io.byssus.client.OperationOptions;
import io.byssus.client.StreamedWriter;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Writes the records of an input into a namespace. */
public final class NamespaceImport {
  private static final int RECORDS_PER_REPORT = 1_000;

  private NamespaceImport() {}

  /** Takes how far an import has come. */
  public interface Progress {
    /** Called every thousand records, by the thread that reads them. */
    void reached(Acknowledgements outcome) throws IOException;
  }

  /**
   * Writes all records that stand after a point, each as a write of its own. Returns when each
   * write has its outcome. Where one fails, no more begin, and {@link Acknowledgements#failure}
   * names it.
   *
   * @param from where an earlier import of the same input ended
   * @param terms what is asked of each write beside its record
   * @param outcome holds what became of the writes, also where this throws
   * @throws BadRowException where a row is no record, and rejected rows are not taken
   * @throws ByssusException where the input is not the one of {@code from}
   */
  public static void run(
      RecordReader records,
      ImportPoint from,
      Supplier<StreamedWriter> writers,
      UnaryOperator<OperationOptions> terms,
      Acknowledgements outcome,
      Progress progress)
      throws IOException, BadRowException {
    skip(records, from);
    try (StreamedWriter writer = writers.get()) {
      long begun = 0;
      Optional<ImportedRecord> next = records.next();
      while (next.isPresent() && outcome.failure().isEmpty()) {
        ImportedRecord record = next.get();
        writer.put(
            Key.of(record.partitionKey(), record.sortKey()),
            record.value(),
            terms.apply(record.operation()),
            outcome.begin(record));
        if (++begun % RECORDS_PER_REPORT == 0) {
          progress.reached(outcome);
        }
        next = records.next();
      }
    } finally {
      outcome.endBatch();
    }
  }

  private static void skip(RecordReader records, ImportPoint from)
      throws IOException, BadRowException {
    ImportPoint point = ImportPoint.START;
    while (point.records() < from.records()) {
      Optional<ImportedRecord> next = records.next();
      if (next.isEmpty()) {
        break;
      }
      point = point.after(next.get());
    }
    if (!point.equals(from)) {
      throw new ByssusException(
          ErrorCode.INVALID_REQUEST,
          "cannot resume: the first "
              + from.records()
              + " records differ from those imported before: the input or the options have changed."
              + " To start from the beginning, remove the --resume file");
    }
  }
}
