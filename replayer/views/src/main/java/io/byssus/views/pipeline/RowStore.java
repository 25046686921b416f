package io.byssus.views.pipeline;

import com.google.protobuf.ByteString;
import io.byssus.tables.types.OrderedText;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Where the rows of a view's tables are mirrored, with the references to each of them. Reads are
 * linearizable: they see all that was acknowledged before. All calls wait, and throw where the
 * store does not answer; then the work begins again.
 */
public interface RowStore {
  /**
   * A row.
   *
   * @param version one more than the offset of the change that wrote it
   */
  record StoredRow(long version, MirroredRow row) {
    /** Reads a record. */
    public static StoredRow of(long version, byte[] value) {
      return new StoredRow(version, MirroredRow.of(value));
    }

    /** The row's columns; empty: it was deleted, and is kept for a moment. */
    public Optional<ByteString> json() {
      return row.row();
    }
  }

  /**
   * Asks for the rows that refer to one.
   *
   * @param target the one
   * @param link by which columns
   * @param after the last text of the answer before; empty: from the beginning
   * @param descending whether from the last to the first
   * @param limit how many at the most
   */
  record Referring(RowId target, Link link, String after, boolean descending, int limit) {
    /** The least sort key that the answer may have. */
    public String start() {
      return after.isEmpty() || descending ? link.prefix() : after + OrderedText.END;
    }

    /** What is greater than all sort keys that the answer may have. */
    public String end() {
      return descending && !after.isEmpty() ? after : link.end();
    }
  }

  /**
   * A record to be written. Of writes with equal versions a deletion wins.
   *
   * @param target the row that it stands with
   * @param sortKey empty: the row itself; else a reference to it
   * @param value empty: it is deleted
   */
  record RowWrite(RowId target, String sortKey, long version, Optional<ByteString> value) {}

  /** Reads rows; those that are absent are not in the answer. */
  Map<RowId, StoredRow> rows(Collection<RowId> ids);

  /**
   * Reads references.
   *
   * @return for each question {@link Link#text} of the referring rows
   */
  List<List<String>> referring(List<Referring> questions);

  /** Writes records, in no order; returns when all are acknowledged. */
  void write(List<RowWrite> writes);
}
