package io.byssus.changes.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import io.byssus.changes.database.DatabaseException;
import io.byssus.changes.database.Row;
import io.byssus.changes.database.TableCopy;
import io.byssus.changes.source.TopicRecords.Position;
import io.byssus.tables.RowKey;
import io.byssus.tables.TableName;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.List;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Writes the rows of one {@link TableCopy}, except those that the stream has changed since the copy
 * was opened. After a cascade, it also deletes the rows that the topic has and the copy lacks. Not
 * thread-safe.
 */
final class CopyWriter implements AutoCloseable {
  private static final int MAX_BYTES = 8 << 20;

  /** Limits the time of a call that finds few rows to delete among many. */
  private static final int MAX_COMPARED_ROWS = 10_000;

  /**
   * The rows that a cascade may have deleted.
   *
   * @param ends the ends of the topic's partitions when the copy was opened
   */
  record Cascade(TopicKeys topic, List<String> partitionKeys, List<Long> ends) {}

  private final TableName table;
  private final TableCopy copy;
  private final TopicRecords out;
  private final Cascade cascade;
  private final String schemaDigest;

  /** The keys whose last record is current, so that the copy must neither write nor delete them. */
  private final ChangedKeys current = new ChangedKeys();

  private Iterator<Row> published;
  private long rows;

  /**
   * Creates a writer.
   *
   * @param cascade null if no deletes are written
   */
  CopyWriter(TableName table, TableCopy copy, TopicRecords out, Cascade cascade) {
    this.table = table;
    this.copy = copy;
    this.out = out;
    this.cascade = cascade;
    schemaDigest = Hashing.sha256().hashString(copy.schema(), UTF_8).toString().substring(0, 16);
  }

  /** The digest of {@link TableCopy#schema}. */
  String schemaDigest() {
    return schemaDigest;
  }

  /** Records a change from the stream. */
  void changed(RowKey key) throws IOException {
    if (!copy.isStreamed()) {
      current.add(key);
    }
  }

  /** The number of rows that have been written. */
  long rows() {
    return rows;
  }

  /**
   * Adds a bounded number of records. The stream must have reached the copy's position.
   *
   * @return whether the copy is complete
   */
  boolean write(long millis, Position position, List<SourceRecord> records)
      throws DatabaseException, IOException {
    var source = new Change.Source(table, copy.position(), millis, schemaDigest);
    int bytes = 0;
    while (bytes < MAX_BYTES && copy.isNextReady()) {
      Row row = copy.next();
      if (row == null) {
        return cascade == null || deleteMissing(millis, position, records);
      }
      if (!current.contains(row.key())) {
        bytes += out.row(new Change("r", null, row, source, millis), position, records);
        rows++;
        if (cascade != null) {
          current.add(row.key());
        }
      }
    }
    return false;
  }

  private boolean deleteMissing(long millis, Position position, List<SourceRecord> records)
      throws IOException {
    if (published == null) {
      published = cascade.topic.rows(table, cascade.partitionKeys, cascade.ends).orElse(null);
      if (published == null) {
        return false;
      }
    }
    var source = new Change.Source(table, copy.position(), millis);
    try {
      for (int i = 0; i < MAX_COMPARED_ROWS && published.hasNext(); i++) {
        Row row = published.next();
        if (!current.contains(row.key())) {
          out.row(new Change("d", null, row, source, millis), position, records);
        }
      }
      return !published.hasNext();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  @Override
  public void close() throws IOException {
    current.close();
  }
}
