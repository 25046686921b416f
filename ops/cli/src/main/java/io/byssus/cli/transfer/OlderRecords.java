package io.byssus.cli.transfer;

import io.byssus.cli.core.TransferProgress;
import io.byssus.client.Consistency;
import io.byssus.client.Namespace;
import io.byssus.client.OperationOptions;
import io.byssus.client.ReadOptions;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.StoredRecord;
import io.byssus.client.StreamedWriter;
import io.byssus.client.WriteListener;
import io.byssus.client.WriterOptions;
import java.util.concurrent.atomic.AtomicReference;

/** Deletes the records that an import at one version has not overwritten. */
final class OlderRecords {
  private OlderRecords() {}

  /**
   * Deletes at the version below the import's. Such a delete loses against every newer write,
   * whether that precedes the scan, follows it, or races with the delete.
   *
   * @param id the table that received the import; one that has replaced it is left unchanged
   * @param version unsigned
   * @return the number of older records that were found
   */
  static long delete(
      Namespace namespace, int id, long version, WriterOptions options, TransferProgress progress) {
    var failure = new AtomicReference<RuntimeException>();
    WriteListener listener = (result, failed) -> failure.compareAndSet(null, failed);
    var linearizable =
        ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE).withNamespaceId(id);
    long scanned = 0;
    long older = 0;
    try (StreamedWriter writer = namespace.writer(options, id);
        ScanAllCursor records = namespace.scanAll(ScanAll.defaults(), linearizable)) {
      while (failure.get() == null && records.hasNext()) {
        StoredRecord record = records.next();
        if (Long.compareUnsigned(record.version(), version) < 0) {
          writer.delete(
              record.key(), OperationOptions.defaults().withVersion(version - 1), listener);
          older++;
        }
        progress.report(++scanned, "searching for older records");
      }
    }
    if (failure.get() != null) {
      throw failure.get();
    }
    return older;
  }
}
