package io.byssus.cli.imports;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads records, one after the other. */
public final class RecordReader {
  private final RowReader rows;
  private final RecordMapping mapping;
  private final Optional<RejectedRows> rejected;
  private final RepeatedKeys repeated = new RepeatedKeys();
  private final Set<Long> versions = new LinkedHashSet<>();

  RecordReader(RowReader rows, RecordMapping mapping, Optional<RejectedRows> rejected) {
    this.rows = rows;
    this.mapping = mapping;
    this.rejected = rejected;
  }

  /**
   * The next record; empty at the end.
   *
   * @throws BadRowException where a row is no record, and rejected rows are not taken
   * @throws io.byssus.model.ByssusException where the rest cannot be read
   */
  public Optional<ImportedRecord> next() throws IOException, BadRowException {
    while (true) {
      Row row = null;
      try {
        Optional<Row> next = rows.next();
        if (next.isEmpty()) {
          return Optional.empty();
        }
        row = next.get();
        ImportedRecord record = mapping.record(row);
        repeated.add(record);
        if (versions.size() < 2) {
          record.version().ifPresent(versions::add);
        }
        return Optional.of(record);
      } catch (BadRowException e) {
        if (rejected.isEmpty()) {
          throw e.placedIn(rows);
        }
        rejected.get().add(e.placedIn(rows), row == null ? rows.badRow() : row.source());
      }
    }
  }

  /** Identifies the row with this {@link ImportedRecord#line} in a message, as in "line 7". */
  public String place(long line) {
    return rows.place(line);
  }

  /** The columns that the user names and no row had. */
  public Set<String> unseenColumns() {
    return mapping.unseen();
  }

  /** The first two distinct versions of the records so far. */
  public List<Long> versions() {
    return List.copyOf(versions);
  }

  /** The rows whose key an earlier row had. */
  public RepeatedKeys repeated() {
    return repeated;
  }
}
