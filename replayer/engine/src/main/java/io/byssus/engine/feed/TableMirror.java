package io.byssus.engine.feed;

import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.OperationOptions;
import io.byssus.client.ReadOptions;
import io.byssus.client.Scan;
import io.byssus.client.ScanAll;
import io.byssus.client.StoredRecord;
import io.byssus.client.StreamedWriter;
import io.byssus.client.WriterOptions;
import io.byssus.keys.RowKey;
import io.byssus.model.Limits;
import io.byssus.tables.TableRecord;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The namespace that mirrors a table.
 *
 * <p>A row has the version {@link RowChange#version}, and the higher version wins; a delete leaves
 * its version behind. So neither a repeated write nor one of a process that was replaced brings an
 * older row back.
 */
final class TableMirror {
  private static final ReadOptions LINEARIZABLE =
      ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);

  /** More than a loop has open at a time: its thread must not wait here. */
  private static final WriterOptions WRITER =
      WriterOptions.defaults().withMaxOpen(1 << 20, 1L << 30);

  private final Namespace namespace;

  // Guarded by this. A writer has a thread, so it is closed while there is nothing to write.
  private StreamedWriter writer;
  private int users;
  private boolean used;

  TableMirror(Namespace namespace) {
    this.namespace = namespace;
  }

  CompletableFuture<List<RefusedRow>> write(TablePartition from, List<RowChange> rows) {
    List<RefusedRow> refused = new ArrayList<>();
    PendingWrites pending = new PendingWrites();
    StreamedWriter stream = begin();
    try {
      for (RowChange row : rows) {
        problem(row).ifPresent(why -> refused.add(new RefusedRow(row, why)));
        pending.begin();
        write(
            stream,
            LongKeys.fit(row.key(), key -> key.bytes() <= Limits.MAX_KEY_BYTES, from),
            row,
            pending);
      }
    } catch (RuntimeException e) {
      end();
      throw e;
    }
    return pending
        .allBegun()
        .whenComplete((done, failure) -> end())
        .thenApply(done -> List.copyOf(refused));
  }

  private static long bytes(RowChange row) {
    return row.state() instanceof TableRecord.TooLarge large
        ? large.bytes()
        : row.state() instanceof TableRecord.Written written ? written.row().size() : 0;
  }

  /** What is too large for the store; its older state is not left in its place. */
  private static Optional<String> problem(RowChange row) {
    if (row.key().bytes() > Limits.MAX_KEY_BYTES) {
      return Optional.of(
          "its key has " + row.key().bytes() + " bytes; the limit is " + Limits.MAX_KEY_BYTES);
    }
    long bytes = bytes(row);
    return bytes > Limits.MAX_VALUE_BYTES
        ? Optional.of("it has " + bytes + " bytes as JSON; the limit is " + Limits.MAX_VALUE_BYTES)
        : Optional.empty();
  }

  private static void write(
      StreamedWriter stream, RowKey stored, RowChange row, PendingWrites pending) {
    Key key = Key.of(stored.partitionKey(), stored.sortKey());
    OperationOptions version = OperationOptions.defaults().withVersion(row.version());
    if (bytes(row) > Limits.MAX_VALUE_BYTES) {
      stream.put(key, TableRecord.TooLarge.marker(bytes(row)).toByteArray(), version, pending);
    } else if (row.state() instanceof TableRecord.Written written) {
      OperationOptions options = written.expires().map(version::withExpiry).orElse(version);
      byte[] value =
          stored.equals(row.key())
              ? written.row().toByteArray()
              : LongKeys.ERROR.toJson().getBytes(StandardCharsets.UTF_8);
      stream.put(key, value, options, pending);
    } else {
      stream.delete(key, version, pending);
    }
  }

  /**
   * Removes old rows of a partition; waits until that is done. Reads LINEARIZABLE: an older state
   * of the mirror may lack rows that must go.
   */
  void sweep(TablePartition from, Sweep sweep) {
    PendingWrites pending = new PendingWrites();
    OperationOptions version = OperationOptions.defaults().withVersion(sweep.until());
    StreamedWriter stream = begin();
    try {
      if (sweep.partitionKeys().isEmpty()) {
        try (var all = namespace.scanAll(ScanAll.defaults(), LINEARIZABLE)) {
          remove(all, from, sweep, stream, version, pending);
        }
      }
      for (String partitionKey : sweep.partitionKeys()) {
        if (from.holds(partitionKey.getBytes(StandardCharsets.UTF_8))) {
          try (var some = namespace.scan(Scan.of(partitionKey), LINEARIZABLE)) {
            remove(some, from, sweep, stream, version, pending);
          }
        }
      }
      pending.allBegun().join();
    } finally {
      end();
    }
  }

  private static void remove(
      Iterator<StoredRecord> rows,
      TablePartition from,
      Sweep sweep,
      StreamedWriter stream,
      OperationOptions version,
      PendingWrites pending) {
    while (rows.hasNext()) {
      StoredRecord row = rows.next();
      if (row.version() <= sweep.until() && from.holds(row.key().partitionKey())) {
        pending.begin();
        stream.delete(row.key(), version, pending);
      }
    }
  }

  private synchronized StreamedWriter begin() {
    if (writer == null) {
      writer = namespace.writer(WRITER);
    }
    users++;
    used = true;
    return writer;
  }

  private synchronized void end() {
    users--;
  }

  /** Waits for writes that are open, and ends. */
  void close() {
    StreamedWriter last;
    synchronized (this) {
      last = writer;
      writer = null;
    }
    if (last != null) {
      last.close();
    }
  }

  /** Ends the thread of a writer that was not used since the last call. */
  void rest() {
    StreamedWriter resting = null;
    synchronized (this) {
      if (users == 0 && !used) {
        resting = writer;
        writer = null;
      }
      used = false;
    }
    if (resting != null) {
      resting.close();
    }
  }
}
