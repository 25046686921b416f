package io.byssus.storage;

import com.google.protobuf.ByteString;
import io.byssus.storage.sort.Row;
import io.byssus.storage.sort.SortedRows;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Resolves the repeated keys of a load. Each row of the input is one version of a record, encoded
 * as the record's row. The VERSION rule decides among the rows of a key, or else the last one wins.
 * Both rules give the same result if consecutive groups of the input are resolved first.
 */
final class LoadedRecords {
  /** The versions of one record are held in memory. */
  static final long MAX_RECORD_BYTES = 64 << 20;

  private final SortedRows rows;
  private final ShardNamespace namespace;
  private Row next;
  private byte[] key;
  private RecordState state;

  LoadedRecords(SortedRows rows, ShardNamespace namespace) throws IOException {
    this.rows = rows;
    this.namespace = namespace;
    this.next = rows.next();
  }

  /** The row of one version. */
  static Row row(byte[] key, VersionEntry entry) {
    VersionEntry stored = entry.deleted() ? entry.withValue(ByteString.EMPTY) : entry;
    return new Row(key, RecordRows.encodeCurrent(stored, false));
  }

  /** Moves to the next record, and returns whether there is one. */
  boolean advance() throws IOException {
    if (next == null) {
      return false;
    }
    key = next.key();
    state = RecordState.ABSENT;
    for (; next != null && Arrays.equals(key, next.key()); next = rows.next()) {
      VersionEntry entry = RecordRows.decodeCurrent(next.value());
      if (state.isEmpty() || !namespace.byVersion()) {
        state = RecordState.of(List.of(entry));
      } else {
        state = state.merge(entry, namespace.maxVersions(), UnaryOperator.identity());
        requireBounded();
      }
    }
    return true;
  }

  private void requireBounded() throws InvalidLoadException {
    long bytes = 0;
    for (VersionEntry entry : state.entries()) {
      bytes += entry.deleted() ? 0 : entry.value().size();
    }
    if (bytes > MAX_RECORD_BYTES) {
      throw new InvalidLoadException(
          "the versions of one record have more than %d bytes; load the table through the log"
              .formatted(MAX_RECORD_BYTES));
    }
  }

  byte[] key() {
    return key;
  }

  /** The record's versions with their values. Under LOG_ORDER, it may have expired. */
  RecordState state() {
    return state;
  }

  /** The rows of the remaining records. Closing them does not close the input. */
  SortedRows asRows() {
    return new SortedRows() {
      private Iterator<VersionEntry> versions = Collections.emptyIterator();

      @Override
      public Row next() throws IOException {
        if (!versions.hasNext()) {
          if (!advance()) {
            return null;
          }
          versions = state.entries().iterator();
        }
        return row(key, versions.next());
      }

      @Override
      public void close() {}
    };
  }
}
